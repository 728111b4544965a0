# Three replicas on Kubernetes. Each replica is a pod with its own volume and embedded PostgreSQL.
#
#   ./ringfence secrets secrets --hosts 'ringfence,ringfence.NAMESPACE.svc,*.ringfence-nodes'
#   kubectl create secret generic ringfence --from-file=secrets/node
#   kubectl apply -f kubernetes.yaml
#   kubectl port-forward ringfence-0 8081 &
#   ./ringfence init --url https://127.0.0.1:8081 --secrets-dir secrets/node      once, when all pods run
#   ./rollout.sh ringfence      after each later change: applying the file replaces no pod
#
# A replica's id is its pod's name, so it never changes for a volume. RINGFENCE_VOTERS lists the initial voters:
# do not change it. docs/server/install.md explains the installation.
apiVersion: v1
kind: Service
metadata:
  name: ringfence-nodes
  labels: {app: ringfence}
spec:
  # DNS names for the nodes. They resolve before a pod is ready, because nodes must find each other to become ready.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: ringfence}
  ports:
    - {name: nodes, port: 25520}
---
apiVersion: v1
kind: Service
metadata:
  name: ringfence
  labels: {app: ringfence}
spec:
  # For clients: any node that is ready answers any request.
  selector: {app: ringfence}
  ports:
    - {name: http, port: 8081, targetPort: http}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ringfence
spec:
  # Two of three are a quorum.
  maxUnavailable: 1
  selector:
    matchLabels: {app: ringfence}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ringfence
spec:
  serviceName: ringfence-nodes
  replicas: 3
  # Start all pods at once, because no pod is ready before the group has a quorum. An existing StatefulSet cannot change
  # this: run "kubectl delete statefulset NAME --cascade=orphan", which leaves its pods running, and apply this file.
  podManagementPolicy: Parallel
  # With Parallel, a rolling update deletes a pod while another is down, and ignores the budget. Use rollout.sh.
  # Changing the strategy restarts no pod. Before a server-side apply changes it, run:
  #   kubectl patch statefulset NAME --patch '{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}'
  updateStrategy:
    type: OnDelete
    # Removes the default from an existing StatefulSet, which would otherwise reject the change.
    rollingUpdate: null
  selector:
    matchLabels: {app: ringfence}
  template:
    metadata:
      labels: {app: ringfence}
      annotations:
        prometheus.io/scrape: "true"
        # Prometheus needs the secret's ca.crt, and the server name "ringfence".
        prometheus.io/scheme: https
        prometheus.io/port: "8081"
        prometheus.io/path: /metrics
    spec:
      terminationGracePeriodSeconds: 75
      # Service links would set RINGFENCE_PORT, which the node reads as its option --port.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
      affinity:
        podAntiAffinity:
          # Replicas on the same machine would fail together.
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: ringfence}
      containers:
        - name: node
          image: ringfence:0.1.0-SNAPSHOT
          args: [node]
          env:
            - name: RINGFENCE_REPLICA
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: RINGFENCE_VOTERS
              value: ringfence-0,ringfence-1,ringfence-2
            # Further pods wait until they are added to the group.
            - name: RINGFENCE_JOIN
              value: "true"
            - name: RINGFENCE_HOST
              value: $(RINGFENCE_REPLICA).ringfence-nodes
            - name: RINGFENCE_PORT
              value: "25520"
            # A pod's own name may not resolve yet when its node starts.
            - name: RINGFENCE_BIND
              value: 0.0.0.0:25520
            - name: RINGFENCE_SEEDS
              value: ringfence-0.ringfence-nodes:25520,ringfence-1.ringfence-nodes:25520,ringfence-2.ringfence-nodes:25520
            - name: RINGFENCE_HTTP_HOST
              value: 0.0.0.0
            - name: RINGFENCE_HTTP_PORT
              value: "8081"
            # Mutual TLS between the nodes, and HTTPS with a token for clients.
            - name: RINGFENCE_SECRETS_DIR
              value: /etc/ringfence
            - name: RINGFENCE_DATA_DIR
              value: /var/lib/ringfence/replica
          ports:
            - {name: nodes, containerPort: 25520}
            - {name: http, containerPort: 8081}
          # Liveness must not depend on readiness, or the pods of a group without a quorum would restart endlessly.
          startupProbe:
            httpGet: {path: /health/alive, port: http, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /health/alive, port: http, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /health/ready, port: http, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            requests: {cpu: "1", memory: 1Gi}
            limits: {memory: 1Gi}
          volumeMounts:
            - {name: data, mountPath: /var/lib/ringfence}
            - {name: secrets, mountPath: /etc/ringfence, readOnly: true}
      volumes:
        - name: secrets
          # 288 is the mode 0440: the pod reads the files by its fsGroup.
          secret: {secretName: ringfence, defaultMode: 288}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        # This needs Kubernetes 1.32. Earlier versions ignore fsGroup in this mode, so use ReadWriteOnce there.
        accessModes: [ReadWriteOncePod]
        resources:
          requests: {storage: 10Gi}
