#!/bin/sh
# Restores a backup into the members of a StatefulSet, in the current namespace of kubectl. See "Kubernetes" in the manual.
#
#   restore.sh NAME FILE       Replaces the cluster's data with the backup. The old data stays on the volumes.
#   restore.sh NAME --stop     Only stops the members. Their pods keep running a container `restore`, which has the volumes.
#   restore.sh NAME --start    Starts the stopped members again.
#
# If the script is interrupted, run the same command again.
set -eu

copy=/data/restore.backup

fail() {
  echo "$*" >&2
  exit 1
}

retry() {
  until answer=$("$@" 2>&1); do
    echo "Waiting for $pod: $answer"
    sleep 3
  done
}

field() { kubectl get statefulset "$name" --output "jsonpath={$1}"; }

# Prints a list or an object from the members' container as JSON.
setting() {
  value=$(field ".spec.template.spec.containers[0].$1")
  echo "${value:-null}"
}

patch_pod() { kubectl patch statefulset "$name" --patch "{ \"spec\": { \"template\": { \"spec\": $1 } } }"; }

# With the strategy OnDelete, a pod keeps its old template until it is deleted.
replace_pods() {
  kubectl wait statefulset "$name" --for "jsonpath={.status.observedGeneration}=$(field .metadata.generation)"
  kubectl delete pod --selector "app=$name"
}

# A member doesn't start while an init container runs. Unlike scaling to zero, this leaves pods that can reach the volumes.
stop_members() {
  # A pod that has no node yet could take the one that another pod frees, and keep that pod away from its local volume.
  for pod in $pods; do retry kubectl wait pod "$pod" --for condition=PodScheduled --timeout 5s; done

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
  replace_pods

  for pod in $pods; do retry kubectl exec "$pod" --container restore -- sh -c :; done
  echo 'All members are stopped.'
}

start_members() {
  patch_pod '{ "initContainers": [{ "name": "restore", "$patch": "delete" }] }'
  replace_pods

  until ready=$(field .status.readyReplicas) && [ "$ready" = "$replicas" ]; do
    echo "${ready:-0} of $replicas pods are ready"
    sleep 5
  done
  echo 'All members are ready.'
}

# Each pod verifies its own copy, which also catches an upload that was cut short.
upload_backup() {
  for pod in $pods; do
    if ! report=$(kubectl exec --stdin "$pod" --container restore -- sh -c "cat > $copy && copycat restore $copy" < "$file"); then
      fail "$file could not be copied to $pod and verified there. This run has moved no data, and the members are stopped." \
        "Try again, try another file, or start them with: $0 $name --start"
    fi
    echo "$pod: $report" | head -n 1
  done
}

move_data_aside() {
  suffix=old-$(date -u +%Y%m%d-%H%M%S)

  for pod in $pods; do
    kubectl exec "$pod" --container restore -- sh -c '
      data=${COPYCAT_DATA_DIR:?}
      test ! -e "$data" || mv -v "$data" "${data%/}.$0"' "$suffix"
  done
}

# Unlike `copycat status`, this needs no credentials.
read_cluster_id() {
  kubectl exec "$name-0" -- sh -c '
    copycat log "$COPYCAT_DATA_DIR" --json | node --print "JSON.parse(fs.readFileSync(0)).identity.bootstrap.clusterId"'
}

restore_backup() {
  [ -f "$file" ] && [ -r "$file" ] || fail "$file is not a readable file."

  stop_members
  upload_backup

  # The variables come first, so that members can't start an empty cluster after an interruption.
  kubectl set env statefulset "$name" COPYCAT_RESTORE=$copy COPYCAT_CLUSTER_ID= COPYCAT_JOIN- COPYCAT_BOOTSTRAP-
  move_data_aside
  start_members

  # From now on, a pod that loses its volume must join the restored cluster, instead of looking for the backup.
  id=$(read_cluster_id)
  kubectl set env statefulset "$name" COPYCAT_RESTORE- "COPYCAT_CLUSTER_ID=$id"

  echo "Restored $file. The new cluster id is $id."
}

[ $# -eq 2 ] || fail "Usage: $0 NAME FILE | NAME --stop | NAME --start"
name=$1
file=$2

replicas=$(field .spec.replicas)
[ "$replicas" -gt 0 ] || fail "$name has no pods. Scale it back to the number of members first."
pods=$(seq -f "$name-%g" 0 $((replicas - 1)))

case $2 in
--stop) stop_members ;;
--start)
  [ -n "$(field '.spec.template.spec.initContainers[?(@.name=="restore")].name')" ] || fail "The members of $name are not stopped."
  start_members
  ;;
*) restore_backup ;;
esac
