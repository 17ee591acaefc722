---
# The rest creates the Secret, which Helm would do itself. With a Secret of your own, you may leave it out.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: balsa-secret
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: balsa-secret
rules:
  - {apiGroups: [""], resources: [secrets], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: balsa-secret
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: balsa-secret}
subjects:
  - {kind: ServiceAccount, name: balsa-secret}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: balsa-secret
spec:
  # A Job is immutable, so it deletes itself. To apply another image sooner, run: kubectl delete job balsa-secret
  activeDeadlineSeconds: 600
  ttlSecondsAfterFinished: 120
  template:
    spec:
      serviceAccountName: balsa-secret
      restartPolicy: Never
      securityContext: {runAsUser: 10001, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: secret
          image: "IMAGE"
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          resources:
            requests: {cpu: 10m, memory: 64Mi}
            limits: {memory: 64Mi}
          command:
            - sh
            - -ec
            - |
              cd /var/run/secrets/kubernetes.io/serviceaccount
              namespace=$(cat namespace) secret=$(head -c 32 /dev/urandom | base64 | base64 -w0)
              # Arguments are visible on the host, so the request goes through standard input. The response has the secret.
              status=$(curl -sS --max-time 30 --cacert ca.crt --output /dev/null --write-out '%{http_code}' --config - <<END
              url = "https://kubernetes.default.svc/api/v1/namespaces/$namespace/secrets"
              header = "Authorization: Bearer $(cat token)"
              header = "Content-Type: application/yaml"
              data = "{apiVersion: v1, kind: Secret, metadata: {name: balsa-secret}, data: {secret: $secret}}"
              END
              )
              case $status in
                201) echo "Created the Secret balsa-secret." ;;
                409) echo "Kept the existing Secret balsa-secret." ;;
                *) echo "Kubernetes responded with $status. Create balsa-secret yourself; see kubernetes.md."; exit 1 ;;
              esac
              cat <<END
              Its holder is an admin. When the pods are ready:
                kubectl -n $namespace exec balsa-0 -- /opt/balsa/bin/client.sh status
              Pods with the label balsa-client=true, and with that Secret at /balsa, connect like this:
                /opt/balsa/bin/client.sh --endpoints https://balsa-http.$namespace.svc:8051 --secret-file /balsa/secret status
              For applications that must not be admins, kubernetes.md says how to add a token.
              END
