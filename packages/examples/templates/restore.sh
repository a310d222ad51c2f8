#!/bin/sh
# Restores a backup into the members of a StatefulSet, in the current namespace of kubectl. See "Kubernetes" in the manual.
#
#   restore.sh NAME FILE       Replaces the cluster's data with the backup. The old data stays on the volumes.
#   restore.sh NAME --stop     Only stops the members. Their pods keep running a container `restore`, which has the volumes.
#   restore.sh NAME --start    Starts the stopped members again.
#
# If the script fails or is interrupted, it says how to continue. Each run with a FILE restores that file again, and so sets
# aside the writes that were made since the last run.
set -eu

# If you have resource classes of your own, put your program here. It must exit with 1 if it rejects the file.
verify='copycat restore'

copy=/data/restore.backup
manual='"Restoring a backup" on the page "Kubernetes" of the manual'

fail() {
  printf '%s\n' "$@" >&2
  exit 1
}

field() { kubectl get statefulset "$name" --output "jsonpath={$1}"; }

pod_field() { kubectl get pod "$pod" --ignore-not-found --output "jsonpath={$1}"; }

# Prints a list or an object from the members' container as JSON. Some shells' `echo` would interpret its backslashes.
setting() {
  value=$(field ".spec.template.spec.containers[0].$1")
  printf '%s\n' "${value:-null}"
}

patch_pod() { kubectl patch statefulset "$name" --patch "{ \"spec\": { \"template\": { \"spec\": $1 } } }"; }

# A pod that is deleted any earlier could come back with the old template.
wait_for_template() {
  generation=$(field .metadata.generation)

  echo "Waiting for Kubernetes to pick up the template of $name"
  kubectl wait statefulset "$name" --for "jsonpath={.status.observedGeneration}=$generation"
}

# Prints why the pod has no working node. It prints nothing if the pod has one, or is still being created.
find_node_problem() {
  node=$(pod_field .spec.nodeName) || return 0
  if [ -z "$node" ]; then
    pod_field '.status.conditions[?(@.reason=="Unschedulable")].message' || true
    return
  fi

  # A pod's status can be out of date, but a request for its log goes to the node itself, and needs no right to read nodes.
  answer=$(kubectl logs "$pod" --container "$container" --tail 1 --request-timeout 5s 2>&1) && return
  case $answer in
  *'(BadRequest)'* | *'could not find the requested resource'*) ;; # The node has answered, but not started the container yet.
  *"\"$pod\" not found"*) ;;                                       # The pod is just being replaced.
  *) echo "its node $node doesn't answer ($answer)" ;;
  esac
}

explain_lost_node() {
  claims=$(pod_field '.spec.volumes[*].persistentVolumeClaim.claimName')
  node=$(pod_field .spec.nodeName)

  cat << END

$pod has no working node. If a node is only restarting or being added, wait for it. If it is cordoned or tainted, undo that.
If it is gone for good:
  1. Delete the node and add another one, or ask an administrator to do so:
       kubectl delete node ${node:-NODE}
  2. If the pod's volumes were lost with the node, give it empty ones:
       kubectl delete pvc $claims --wait=false
       kubectl delete pod $pod --ignore-not-found
END
}

is_scheduled() {
  state=$(pod_field '.metadata.deletionTimestamp}/{.status.conditions[?(@.type=="PodScheduled")].status') || return
  [ "$state" = /True ]
}

is_stopped() { is_scheduled && kubectl exec "$pod" --container restore -- sh -c : 2> /dev/null; }

is_ready() { is_scheduled && [ "$(pod_field '.status.conditions[?(@.type=="Ready")].status')" = True ]; }

# wait_for_pods CHECK GOAL: waits until every pod passes the check, but fails if one has no working node for 30 seconds.
wait_for_pods() {
  deadline=

  while :; do
    now=$(date +%s)
    waiting='' lost=''
    for pod in $pods; do
      problem=$(find_node_problem)
      if [ -z "$problem" ] && "$1"; then continue; fi

      status=$(kubectl get pod "$pod" --no-headers 2> /dev/null | awk '{ print $3 }')
      echo "Waiting for $pod to $2: ${problem:-its status is ${status:-unknown}}"
      waiting=yes
      [ -z "$problem" ] || lost="$lost $pod"
    done
    [ -n "$waiting" ] || return 0

    if [ -z "$lost" ]; then
      deadline=
    elif [ -z "$deadline" ]; then
      deadline=$((now + 30))
    elif [ "$(date +%s)" -ge "$deadline" ]; then
      fail "$(for pod in $lost; do explain_lost_node; done)"
    fi
    sleep 3
  done
}

# A restore replaces every pod, so it can't finish unless each one can come back. A pod that has no node yet could also take
# the one that another pod frees, and keep that pod away from its local volume.
check_nodes() {
  echo 'Checking that every pod has a working node'
  wait_for_pods is_scheduled 'have a working node'

  # Only somebody who may read nodes can see this.
  for pod in $pods; do
    node=$(pod_field .spec.nodeName)
    cordoned=$(kubectl get node "$node" --output 'jsonpath={.spec.unschedulable}' 2> /dev/null) || continue
    [ "$cordoned" != true ] || fail "$pod couldn't return to its node $node, which is cordoned. Run: kubectl uncordon $node"
  done
}

# Unlike `copycat status`, this needs no credentials.
read_cluster_id() {
  kubectl exec "$name-0" --container "$container" -- sh -c '
    copycat log "$COPYCAT_DATA_DIR" --json | node --print "JSON.parse(fs.readFileSync(0)).identity.bootstrap.clusterId"'
}

is_running() { is_scheduled && kubectl exec "$pod" --container "$container" -- sh -c : 2> /dev/null; }

# A standalone server has its secrets in its configuration file, and the service template in its variables.
create_cluster() {
  wait_for_pods is_running start
  config=$(field '.spec.template.spec.containers[0].args[*]' | sed -n 's/.*--config[ =]\([^ ]*\).*/\1/p')
  kubectl exec "$name-0" --container "$container" -- copycat init --restore ${config:+--config "$config"}
}

# The variable also tells this script that a restore is unfinished.
finish_restore() {
  echo 'Reading the new cluster id'
  id=$(read_cluster_id)
  kubectl set env statefulset "$name" COPYCAT_RESTORE-
}

# A restore can complete after its script was interrupted. Once its members were stopped, nobody could tell that any more,
# and --start would leave them down.
finish_earlier_restore() {
  [ -n "$unfinished" ] || return 0
  for pod in $pods; do is_ready || return 0; done

  echo 'An earlier restore has completed, but COPYCAT_RESTORE is still set'
  finish_restore
  unfinished=
}

# A member doesn't start while an init container runs. Unlike scaling to zero, this leaves pods that can reach the volumes.
stop_members() {
  check_nodes
  finish_earlier_restore

  advice="This run has moved no data, but the members may be stopped. Run the script again, or start them: $0 $name --start"
  [ -z "$unfinished" ] || advice=$unfinished_advice

  patch_pod "{ \"initContainers\": [{
    \"name\": \"restore\",
    \"command\": [\"sh\", \"-c\", \"trap exit TERM; sleep infinity & wait\"],
    \"image\": \"$(field '.spec.template.spec.containers[0].image')\",
    \"env\": $(setting env),
    \"envFrom\": $(setting envFrom),
    \"resources\": $(setting resources),
    \"securityContext\": $(setting securityContext),
    \"volumeMounts\": $(setting volumeMounts)
  }] }"
  wait_for_template

  # With the strategy OnDelete, a pod keeps its old template until it is deleted.
  kubectl delete pod --selector "app=$name" --wait=false
  wait_for_pods is_stopped stop
  echo 'All members are stopped.'
}

# This replaces only the pods that are still stopped, so it is safe to repeat.
release_members() {
  stopper='.spec.initContainers[?(@.name=="restore")].name'

  stopped=$(field ".spec.template$stopper")
  [ -z "$stopped" ] || patch_pod '{ "initContainers": [{ "name": "restore", "$patch": "delete" }] }'
  wait_for_template

  for pod in $pods; do
    stopped=$(pod_field "$stopper")
    [ -z "$stopped" ] || kubectl delete pod "$pod" --ignore-not-found --wait=false
  done
}

wait_until_ready() {
  wait_for_pods is_ready 'be ready'
  echo 'All members are ready.'
}

# Rejects a damaged file while the cluster still serves. If no member can give a verdict, upload_backup does.
verify_in_running_member() {
  # kubectl exits with 1 if the container isn't running, so a rejected file needs an exit code of its own.
  rejected=65

  for pod in $pods; do
    echo "Verifying $file in $pod"
    code=0
    report=$(kubectl exec --stdin "$pod" --container "$container" -- sh -c '
      trap "rm -f /tmp/verify.backup" EXIT
      cat > /tmp/verify.backup || exit
      $0 /tmp/verify.backup || exit $(($? == 1 ? $1 : $?))' "$verify" $rejected < "$file" 2>&1) || code=$?

    [ $code -ne 0 ] || return 0
    [ $code -ne $rejected ] || fail "$report" "$file was rejected. $rejection_hint"
    echo "$pod can't verify it now: $report"

    # It was killed, probably for lack of memory. Trying the other members could get them killed too.
    [ $code -lt 128 ] || return 0
  done
}

# Each pod verifies its own copy, which also catches an upload that was cut short.
upload_backup() {
  for pod in $pods; do
    echo "Uploading $file to $pod"
    report=$(kubectl exec --stdin "$pod" --container restore -- sh -c "cat > $copy && $verify $copy" < "$file") ||
      fail "$file could not be copied to $pod and verified there. $rejection_hint"
    echo "$pod: $report" | head -n 1
  done
}

move_data_aside() {
  suffix=old-$(date -u +%Y%m%d-%H%M%S)

  for pod in $pods; do
    echo "Moving the data of $pod aside"
    kubectl exec "$pod" --container restore -- sh -c '
      data=${COPYCAT_DATA_DIR:?}
      test ! -e "$data" || mv -v "$data" "${data%/}.$0"' "$suffix"
  done
}

restore_backup() {
  [ -f "$file" ] && [ -r "$file" ] || fail "$file is not a readable file."

  # Verifying can take minutes, so stop_members checks the nodes again.
  check_nodes
  verify_in_running_member
  stop_members
  upload_backup

  # The variables come first, so that --start is rejected after an interruption.
  advice=$unfinished_advice
  kubectl set env statefulset "$name" COPYCAT_RESTORE=$copy COPYCAT_CLUSTER_ID- COPYCAT_JOIN-
  move_data_aside
  release_members
  create_cluster
  wait_until_ready
  finish_restore

  echo "Restored $file. The new cluster id is $id."
}

start_members() {
  advice=$unfinished_advice
  [ -z "$unfinished" ] || fail 'COPYCAT_RESTORE is still set, so the members could start with the wrong data.'

  advice="Some members may not be running yet. It is safe to repeat: $0 $name --start"
  release_members
  wait_until_ready
}

[ $# -eq 2 ] || fail "Usage: $0 NAME FILE | NAME --stop | NAME --start"
name=$1
file=$2

replicas=$(field .spec.replicas)
[ "$replicas" -gt 0 ] || fail "$name has no pods. Scale it back to the number of members first."
pods=$(seq 0 $((replicas - 1)) | sed "s/^/$name-/")
container=$(field '.spec.template.spec.containers[0].name')
unfinished=$(field '.spec.template.spec.containers[0].env[?(@.name=="COPYCAT_RESTORE")].value')

# Otherwise, the missing right would look like a dead node.
kubectl auth can-i get pods --subresource log --quiet || fail "You need the right to read the logs of $name's pods."

rejection_hint='If it contains resource classes of your own, see "Custom resources" in "Backup and restore" in the manual.'
unfinished_advice="The restore of $name is unfinished. See $manual.
  - If the script was already waiting for the pods to be ready, they will start without it. Continue with steps 3 and 4 there.
  - Otherwise, finish it with: $0 $name FILE
    This restores the file again, and sets aside any writes that the restored cluster has accepted.
  - To go back to the old data, follow \"Going back\" there."

# Each step updates the advice, which is printed if the script fails or is interrupted.
advice='This run has stopped nothing and changed nothing. Run the script again when you are ready.'
trap '[ $? -eq 0 ] || printf "\n%s\n" "$advice" >&2' EXIT
trap 'exit 130' INT TERM

case $2 in
--stop) stop_members ;;
--start) start_members ;;
*) restore_backup ;;
esac
