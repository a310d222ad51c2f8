# A service that has Copycat inside: three members, and any number of clients. It needs three nodes, and the Secret `shop`.
apiVersion: v1
kind: Service
metadata:
  name: shop-members
spec:
  # Each instance has a name of its own. The instances need each other before they are ready, so they must find each other before that.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: shop }
  ports:
    - { name: copycat, port: 5001 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop
spec:
  # Three instances survive the loss of one. Drained nodes and rollout.sh take a pod only while all others are ready.
  maxUnavailable: 1
  # A pod that isn't ready may always be replaced. Otherwise a release that crashes on every pod could not be rolled back.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: { app: shop }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: shop
spec:
  serviceName: shop-members
  # Exactly as many as COPYCAT_MEMBERS lists. For more instances, scale the Deployment below.
  replicas: 3
  # No pod of a new cluster is ready before `copycat init`, which needs all of them.
  podManagementPolicy: Parallel
  # An updated instance works for a while before the next one is restarted.
  minReadySeconds: 30
  # With the policy Parallel, a RollingUpdate may take a pod although another one is down. `rollout.sh shop` replaces the pods instead.
  updateStrategy: { type: OnDelete }
  selector:
    matchLabels: { app: shop }
  template:
    metadata:
      labels: { app: shop, service: shop }
      # For a Prometheus that finds pods by annotations. The Prometheus Operator needs a PodMonitor for the port `metrics`.
      annotations: { prometheus.io/scrape: 'true', prometheus.io/port: '9464' }
    spec:
      # Longer than the preStop delay plus the time that an instance needs to finish its requests and jobs.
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
          # Two instances on one node would fail together. For a trial on a single node, delete this.
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app: shop }
      containers:
        - name: shop
          image: shop:1
          env:
            # The voters, by the names of their pods. The list may only grow at its end.
            - name: COPYCAT_MEMBERS
              value: shop-{0..2}.shop-members
            - name: COPYCAT_SECRET
              valueFrom:
                secretKeyRef: { name: shop, key: members }
            # Each of the two threads gets such a heap, so they take half of the memory. The shared state may take half of one.
            - name: NODE_OPTIONS
              # This replaces the image's value, so it repeats the option against long garbage collection pauses.
              value: --max-old-space-size=512 --max-semi-space-size=8
          ports:
            - { name: http, containerPort: 8000 }
            - { name: copycat, containerPort: 5001 }
            - { name: metrics, containerPort: 9464 }
          # Requests keep arriving for a moment after a pod is deleted, until every node has removed it from the Service.
          lifecycle:
            preStop:
              sleep: { seconds: 5 }
          livenessProbe:
            httpGet: { path: /live, port: http }
            initialDelaySeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet: { path: /ready, port: http }
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            requests: { cpu: 250m, memory: 2Gi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: backups, mountPath: /backups }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: tmp, emptyDir: {} }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
    # If you can, give this one a storageClassName whose disks do not fail together with those of `data`.
    - metadata:
        name: backups
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
---
# For the users of the service. It leads to the members and clients that are ready.
apiVersion: v1
kind: Service
metadata:
  name: shop
spec:
  selector: { service: shop }
  ports:
    - { name: http, port: 80, targetPort: http }
---
# Further instances. They serve requests and run jobs, but have no vote and no volume, so they can run on any node.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop-clients
spec:
  # Without `replicas`, this starts with one pod, and `kubectl apply` does not undo `kubectl scale` or an autoscaler.
  selector:
    matchLabels: { app: shop-clients }
  template:
    metadata:
      labels: { app: shop-clients, service: shop }
      annotations: { prometheus.io/scrape: 'true', prometheus.io/port: '9464' }
    spec:
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: shop
          image: shop:1
          # The same as in the StatefulSet. These pods are clients because COPYCAT_MEMBERS does not list their names.
          env:
            - name: COPYCAT_MEMBERS
              value: shop-{0..2}.shop-members
            - name: COPYCAT_SECRET
              valueFrom:
                secretKeyRef: { name: shop, key: members }
            - name: NODE_OPTIONS
              # This replaces the image's value, so it repeats the option against long garbage collection pauses.
              value: --max-old-space-size=512 --max-semi-space-size=8
          ports:
            - { name: http, containerPort: 8000 }
            - { name: metrics, containerPort: 9464 }
          lifecycle:
            preStop:
              sleep: { seconds: 5 }
          livenessProbe:
            httpGet: { path: /live, port: http }
            initialDelaySeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet: { path: /ready, port: http }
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
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: tmp, emptyDir: {} }
