# One server, from the image of the Containerfile. First create its secret, and the schema of your app:
#   kubectl create secret generic ibid --from-file=operator-key --from-file=metrics-key
#   kubectl create configmap ibid-schema --from-file=schema.dql
apiVersion: v1
kind: Service
metadata:
  name: ibid
spec:
  selector: {app: ibid}
  ports: [{name: https, port: 443, targetPort: https}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ibid
spec:
  serviceName: ibid
  replicas: 1 # more need --kafka, --cluster-key, --object-store, and one --archive for all
  selector:
    matchLabels: {app: ibid}
  template:
    metadata:
      labels: {app: ibid}
    spec:
      enableServiceLinks: false # they would set variables named IBID_*, which the server reads as options
      terminationGracePeriodSeconds: 60 # longer than the drain
      securityContext: {runAsNonRoot: true, runAsUser: 10001, fsGroup: 10001, fsGroupChangePolicy: OnRootMismatch}
      containers:
        - name: ibid
          image: ibid:0.7.0
          args:
            - serve
            - --data=/var/lib/ibid
            - --archive=/var/archive/ibid
            - --http=0.0.0.0:4080
            # The names of the Service. Add the public name under which devices reach it.
            - --tls-name=ibid
            - --tls-name=ibid.$(POD_NAMESPACE)
            - --tls-name=ibid.$(POD_NAMESPACE).svc
            - --tls-name=ibid.$(POD_NAMESPACE).svc.cluster.local
            - --schema=/etc/ibid-schema/schema.dql
            - --log-format=json
            - --api-key-file=/etc/ibid/operator-key
            - --metrics-key-file=/etc/ibid/metrics-key
          env:
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
          ports: [{name: https, containerPort: 4080}]
          resources:
            requests: {cpu: "1", memory: 1Gi}
            limits: {memory: 1Gi}
          # The port has TLS, and a plain probe would get 400. The kubelet does not verify the certificate.
          startupProbe: # the port opens after recovery, and in a cluster once Kafka answers
            httpGet: {scheme: HTTPS, port: https, path: /health}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 120
          livenessProbe:
            httpGet: {scheme: HTTPS, port: https, path: /health}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {scheme: HTTPS, port: https, path: /ready}
            periodSeconds: 5
            timeoutSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /var/lib/ibid}
            - {name: archive, mountPath: /var/archive/ibid}
            - {name: keys, mountPath: /etc/ibid, readOnly: true}
            - {name: schema, mountPath: /etc/ibid-schema, readOnly: true}
      volumes:
        - name: keys
          secret: {secretName: ibid, defaultMode: 0440}
        - name: schema
          configMap: {name: ibid-schema}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
    # The continuous backup. It must outlive the data's volume, so prefer another storage class, or a bucket (--archive=s3://…).
    - metadata: {name: archive}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 50Gi}
