#!/bin/sh
# Replaces the pods that do not run the newest template of a StatefulSet, in the current namespace of kubectl: rollout.sh [NAME]
# It evicts them, so the PodDisruptionBudget decides: a pod goes only while all others are ready. It is safe to interrupt and repeat.
set -eu

name=${1:-copycat}
field() { kubectl get statefulset "$name" --output "jsonpath={$1}"; }

pods='{range .items[*]}{.metadata.name}={.status.conditions[?(@.type=="Ready")].status}{"\n"}{end}'

report_progress() {
  unready=$(kubectl get pods --selector "app=$name" --output "jsonpath=$pods" | awk -F = '$2 != "True" { printf " %s", $1 }')
  progress="${available:-0} of $replicas pods are available."

  if [ -n "$unready" ]; then
    echo "$progress Waiting for these to be ready:$unready"
  elif [ "$available" != "$replicas" ]; then
    echo "$progress Waiting until all have been ready for $(field .spec.minReadySeconds) seconds"
  else
    echo "$progress"
  fi
}

namespace=$(field .metadata.namespace)
echo "Waiting for Kubernetes to pick up the template of $name"
kubectl wait statefulset "$name" --for "jsonpath={.status.observedGeneration}=$(field .metadata.generation)"
while :; do
  revision=$(field .status.updateRevision)
  old=$(kubectl get pods --selector "app=$name,controller-revision-hash!=$revision" --output "jsonpath=$pods")
  replicas=$(field .spec.replicas)
  if [ -z "$old" ] && [ "$(field '.status.updatedReplicas}/{.status.availableReplicas')" = "$replicas/$replicas" ]; then break; fi
  available=$(field .status.availableReplicas)
  report_progress
  for entry in $old; do
    pod=${entry%=*}
    # The budget ignores minReadySeconds, but the number of available pods does not.
    if [ "${entry#*=}" = True ] && [ "$available" != "$replicas" ]; then continue; fi
    if answer=$(printf '{ "apiVersion": "policy/v1", "kind": "Eviction", "metadata": { "name": "%s" } }' "$pod" |
      kubectl create --raw "/api/v1/namespaces/$namespace/pods/$pod/eviction" --filename - 2>&1); then
      echo "$pod is being replaced"
      break
    fi
    echo "$pod waits: $answer"
  done
  sleep 5
done
echo 'All pods run the newest template, and are ready.'
