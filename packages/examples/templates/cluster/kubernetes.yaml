# A Copycat cluster of three members. It needs three nodes, and the Secret that the page "Kubernetes" of the manual makes.
apiVersion: v1
kind: Service
metadata:
  name: copycat
  labels: { app: copycat }
spec:
  # Each member has a name of its own. The members need each other before they are ready, so they must find each other before that.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: copycat }
  ports:
    - { name: copycat, port: 5001 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: copycat
spec:
  # A cluster of three survives the loss of one. Drained nodes and rollout.sh take a pod only while all others are ready.
  maxUnavailable: 1
  # A pod that isn't ready may always be replaced. Otherwise a release that crashes on every pod could not be rolled back.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: { app: copycat }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: copycat
spec:
  serviceName: copycat
  # As many as COPYCAT_MEMBERS lists.
  replicas: 3
  # No pod of a new cluster is ready before `copycat init`, which needs all of them.
  podManagementPolicy: Parallel
  # An updated member runs commands for a while before the next one is restarted. If its state then differs, the update stops here.
  minReadySeconds: 30
  # With the policy Parallel, a RollingUpdate may take a pod although another one is down. rollout.sh replaces the pods instead.
  updateStrategy: { type: OnDelete }
  selector:
    matchLabels: { app: copycat }
  template:
    metadata:
      labels: { app: copycat }
      # For a Prometheus that finds pods by annotations. The Prometheus Operator needs a PodMonitor for the port `metrics`.
      annotations: { prometheus.io/scrape: 'true', prometheus.io/port: '9464' }
    spec:
      # Longer than a member needs to hand its leadership over and to close.
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      # Together with the container's security context, this meets the pod security level `restricted`.
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          # Two members on one node would fail together.
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app: copycat }
      containers:
        - name: copycat
          # Built with the Dockerfile of the service template.
          image: copycat:0.14.0
          command: [copycat]
          args: [server, --config, /etc/copycat/copycat.json, --probe-port, '8080', --metrics-port, '9464']
          env:
            # The members, by the names of their pods: copycat-0 is member 1. The list may only grow at its end.
            - name: COPYCAT_MEMBERS
              value: copycat-{0..2}.copycat
            # The probes and the metrics listen here too.
            - name: COPYCAT_LISTEN
              value: 0.0.0.0
            # Half of the container's memory. The state may take half of the heap: about 600,000 entries of 100 bytes.
            - name: NODE_OPTIONS
              value: --max-old-space-size=512
            - name: COPYCAT_DATA_DIR
              value: /data/copycat
          ports:
            - { name: copycat, containerPort: 5001 }
            - { name: probes, containerPort: 8080 }
            - { name: metrics, containerPort: 9464 }
          # A member that reads a long log is alive, and not ready yet.
          livenessProbe:
            httpGet: { path: /live, port: probes }
            initialDelaySeconds: 10
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          # In your own image, do not let this wait for `waitUntilCreated()`: a new type is known only when all pods are updated.
          readinessProbe:
            httpGet: { path: /ready, port: probes }
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            requests: { cpu: 250m, memory: 1Gi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
            # Kubernetes updates these files in a running pod, and the member reads them again. That fails with variables or a subPath.
            - { name: settings, mountPath: /etc/copycat, readOnly: true }
      volumes:
        - { name: tmp, emptyDir: {} }
        - name: settings
          projected:
            sources:
              - configMap: { name: copycat }
              - secret: { name: copycat }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: copycat
data:
  # The files are the keys of the Secret. Members also accept the spare ones, so that secrets can change without a pause.
  copycat.json: |
    {
      "secrets": {
        "members": [{ "file": "members" }, { "file": "members-spare" }],
        "clients": {
          "app": [{ "file": "app" }, { "file": "app-spare" }],
          "ops": [{ "file": "ops" }, { "file": "ops-spare" }]
        }
      },
      "permissions": [
        { "client": "app", "access": ["read", "write", "create", "delete"] },
        { "client": "ops", "access": ["read", "write", "create", "delete", "admin"] }
      ]
    }
