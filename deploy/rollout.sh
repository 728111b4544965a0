#!/usr/bin/env bash
# Replaces the outdated pods of a StatefulSet with the update strategy OnDelete, each only while all others are ready.
# Run it after kubectl apply or kubectl rollout restart. You can interrupt it, and run it again.
#
#     rollout.sh STATEFULSET [OPTIONS OF KUBECTL]        for example: rollout.sh ringfence --namespace prod
#
# Exits with 1 if it has waited ROLLOUT_TIMEOUT_SECONDS, by default 600, for one step.
set -euo pipefail

case ${1:--} in -*) echo "usage: $0 STATEFULSET [OPTIONS OF KUBECTL]" >&2; exit 2 ;; esac
name=$1
shift
kubectl=(kubectl "$@")
timeout=${ROLLOUT_TIMEOUT_SECONDS:-600}
deadline=$((SECONDS + timeout))
said=

fail() {
    echo "rollout: $*" >&2
    exit 1
}

wait_for() {
    [ "$SECONDS" -lt "$deadline" ] || fail "waited $timeout s for $*. Correct the cause, and run this again"
    [ "$said" = "$*" ] || echo "waiting for $*"
    said=$*
    sleep 1
}

# Prints a line with these fields for each object. A missing field is <none>.
get() {
    local columns
    columns=$(printf ',F:%s' "${fields[@]}")
    "${kubectl[@]}" get "$@" --no-headers --output "custom-columns=${columns#,}"
}

read_set() {
    local line fields=(.metadata.namespace .spec.updateStrategy.type .spec.replicas .metadata.generation
        .status.observedGeneration .status.updateRevision)
    line=$(get statefulset "$name")
    read -r namespace strategy replicas generation observed revision <<<"$line"
}

# Sets "down" to the pods that are missing, not ready or terminating, and "next" to the pod that may be replaced now.
read_pods() {
    local i all=() lines pod uid hash deleted
    local fields=(.metadata.name .metadata.uid .metadata.labels.controller-revision-hash
        '.status.conditions[?(@.type=="Ready")].status' .metadata.deletionTimestamp)
    down=() next=
    for ((i = 0; i < replicas; i++)); do all+=("$name-$i"); done
    [ "$replicas" -gt 0 ] || return 0
    lines=$(get pods "${all[@]}" --ignore-not-found)
    for pod in "${all[@]}"; do
        grep -qE "^$pod +[^ ]+ +[^ ]+ +True +<none>" <<<"$lines" || down+=("$pod")
    done
    while read -r pod uid hash _ deleted; do
        if [ "$hash" = "$revision" ] || [ "$deleted" != "<none>" ]; then continue; fi
        if [ "${#down[@]}" -eq 0 ] || [ "${down[*]}" = "$pod" ]; then next=$pod next_uid=$uid; fi
    done <<<"$lines"
}

# Unlike a deletion, an eviction obeys the disruption budget. So a drain or a second rollout cannot overlap with it.
evict() {
    "${kubectl[@]}" create --raw "/api/v1/namespaces/$namespace/pods/$next/eviction" --filename - <<JSON
{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "$next"},
 "deleteOptions": {"preconditions": {"uid": "$next_uid"}}}
JSON
}

while true; do
    read_set
    [ "$strategy" = OnDelete ] || fail "the update strategy of $name is $strategy: set it to OnDelete"
    if [ "$observed" != "$generation" ]; then
        wait_for "Kubernetes to notice the change"
        continue
    fi
    read_pods
    if [ -z "$next" ]; then
        [ "${#down[@]}" -gt 0 ] || break
        wait_for "${down[*]} to be ready"
    elif response=$(evict 2>&1); then
        echo "replacing $next"
        deadline=$((SECONDS + timeout))
    else
        case $response in
            *TooManyRequests* | *Conflict* | *NotFound*) wait_for "the eviction of $next: $response" ;;
            *) fail "$next cannot be evicted: $response" ;;
        esac
    fi
done
echo "all $replicas pods of $name are up to date and ready"
