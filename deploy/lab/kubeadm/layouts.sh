# shellcheck shell=bash
# Sourced by the kubeadm lab. Layouts that differ from kubeadm's defaults.

OTHER_CERTIFICATES=/etc/kubernetes/ssl
ETCD_MACHINE=9
ETCD_CERTIFICATES=/etc/ssl/etcd/ssl

etcd_section() {
  if has_option --external-etcd; then
    echo "{external: {endpoints: ['https://$(address_of "$ETCD_MACHINE"):2379'], caFile: $ETCD_CERTIFICATES/ca.pem," \
      "certFile: $ETCD_CERTIFICATES/node.pem, keyFile: $ETCD_CERTIFICATES/node-key.pem}}"
  else
    echo "{local: {imageTag: $ETCD_VERSION-0}}"
  fi
}

install_etcd() {
  tar -C "$ETCD" -ch etcd etcdctl etcdutl | run_on "$1" 'tar -C /usr/local/bin -x && useradd -r etcd'
}

# The key of the authority stays on the etcd machine.
create_external_etcd() {
  local address
  address="$(address_of "$ETCD_MACHINE")"
  install_etcd "$ETCD_MACHINE" || return
  run_on "$ETCD_MACHINE" sh -es <<END || return
mkdir -p $ETCD_CERTIFICATES /var/lib/etcd && cd $ETCD_CERTIFICATES
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=etcd-ca -days 3650 -keyout ca-key.pem -out ca.pem
for name in member node; do
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=\$name -days 365 -CA ca.pem -CAkey ca-key.pem -keyout \$name-key.pem -out \$name.pem \
    -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:$address,IP:127.0.0.1
done
chown -R etcd . /var/lib/etcd
cat >/etc/etcd.env <<ENV
ETCD_NAME=etcd1
ETCD_DATA_DIR=/var/lib/etcd
ETCD_LISTEN_CLIENT_URLS=https://$address:2379,https://127.0.0.1:2379
ETCD_ADVERTISE_CLIENT_URLS=https://$address:2379
ETCD_LISTEN_PEER_URLS=https://$address:2380
ETCD_INITIAL_ADVERTISE_PEER_URLS=https://$address:2380
ETCD_INITIAL_CLUSTER=etcd1=https://$address:2380
ETCD_AUTO_COMPACTION_RETENTION=8
ENV
for port in ETCD ETCD_PEER; do
  printf '%s\n' TRUSTED_CA_FILE=\$PWD/ca.pem CERT_FILE=\$PWD/member.pem KEY_FILE=\$PWD/member-key.pem CLIENT_CERT_AUTH=true | sed "s/^/\${port}_/"
done >>/etc/etcd.env
printf '%s\n' [Service] Type=notify User=etcd EnvironmentFile=/etc/etcd.env ExecStart=/usr/local/bin/etcd Restart=always \
  [Install] WantedBy=multi-user.target >/etc/systemd/system/etcd.service
systemctl enable --now etcd
END
  run_on "$ETCD_MACHINE" "tar -C $ETCD_CERTIFICATES -c ca.pem node.pem node-key.pem" |
    run_on 1 "mkdir -p $ETCD_CERTIFICATES && tar -C $ETCD_CERTIFICATES -xo"
}

# No anonymous access, an issuer with the machine's address, a second certificate, and a file that only another file names.
edit_api_server() {
  run_on 1 sh -es <<END
mkdir -p /etc/admission /etc/sni /etc/limits
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=sni.lab -addext subjectAltName=DNS:sni.lab -keyout /etc/sni/tls.key -out /etc/sni/tls.crt
echo '{apiVersion: apiserver.config.k8s.io/v1, kind: AdmissionConfiguration, plugins: [{name: EventRateLimit, path: /host/limits/events.yaml}]}' >/etc/admission/config.yaml
printf '%s\n' 'apiVersion: eventratelimit.admission.k8s.io/v1alpha1' 'kind: Configuration' 'limits: [{type: Server, qps: 500, burst: 900}]' >/etc/limits/events.yaml
sed -i 's/^{/---\n{/' /etc/admission/config.yaml
rm $OTHER_CERTIFICATES/apiserver.crt $OTHER_CERTIFICATES/apiserver.key
kubeadm init phase certs apiserver --cert-dir $OTHER_CERTIFICATES --kubernetes-version v$KUBERNETES_VERSION \
  --apiserver-advertise-address $(address_of 1) --control-plane-endpoint cp.lab --apiserver-cert-extra-sans api.example.org
mkdir -p /root/patches
cat >/root/patches/kube-apiserver+json.yaml <<PATCH
- {op: add, path: /spec/containers/0/command/-, value: --anonymous-auth=false}
- {op: add, path: /spec/containers/0/command/-, value: "--service-account-issuer=https://$(address_of 1):6443"}
- {op: add, path: /spec/containers/0/command/-, value: "--tls-sni-cert-key=/host/sni/tls.crt,/host/sni/tls.key:sni.lab"}
- {op: add, path: /spec/containers/0/command/-, value: "--enable-admission-plugins=EventRateLimit"}
- {op: add, path: /spec/containers/0/command/-, value: --admission-control-config-file=/host/admission/config.yaml}
- {op: add, path: /spec/containers/0/volumeMounts/-, value: {name: host, mountPath: /host, readOnly: true}}
- {op: add, path: /spec/volumes/-, value: {name: host, hostPath: {path: /etc}}}
- {op: replace, path: /spec/containers/0/livenessProbe, value: {tcpSocket: {host: $(address_of 1), port: 6443}, initialDelaySeconds: 60}}
- {op: replace, path: /spec/containers/0/readinessProbe, value: {tcpSocket: {host: $(address_of 1), port: 6443}, periodSeconds: 1}}
- {op: remove, path: /spec/containers/0/startupProbe}
PATCH
sed '0,/^nodeRegistration/s##patches: {directory: /root/patches}\n&#' /root/kubeadm.yaml >/root/patched.yaml
kubeadm init phase control-plane apiserver --config /root/patched.yaml
END
}

# Each kubelet has settings of its own, and each machine a static pod with its own file.
edit_node() {
  run_on "$1" sh -es <<END
echo 'maxPods: 20$1' >>/var/lib/kubelet/config.yaml
sed -i 's/\$/ --max-open-files=10000$1/' /etc/default/kubelet
mkdir -p /etc/proxy /etc/kubernetes/manifests && echo node$1 >/etc/proxy/own.conf && echo captured >/etc/proxy/prepared.conf
cat >/etc/kubernetes/manifests/proxy.yaml <<POD
apiVersion: v1
kind: Pod
metadata: {name: proxy, namespace: kube-system}
spec:
  hostNetwork: true
  containers: [{name: proxy, image: lab.invalid/busybox:1, command: [sleep, "1000000"], volumeMounts: [{name: c, mountPath: /c}]}]
  volumes: [{name: c, hostPath: {path: /etc/proxy}}]
POD
systemctl restart kubelet
END
}

make_untidy() {
  local number
  for number in 5 6; do
    run_on "$number" "mkdir -p /etc/kubernetes && ln -s pki $OTHER_CERTIFICATES" && join "$number" && edit_node "$number" || return
  done
  edit_node 1 && edit_api_server || return
  for _ in $(seq 100); do
    # shellcheck disable=SC2016 # why: the machine's shell expands it
    run_on 1 'export KUBECONFIG=/etc/kubernetes/admin.conf; kubectl certificate approve $(kubectl get csr -o name) &&
      kubectl -n kube-system get pod kube-apiserver-node1 -o yaml | grep -q anonymous-auth &&
      for node in node1 node5 node6; do kubectl get --raw /api/v1/nodes/$node/proxy/healthz || exit; done' && return
    sleep 2
  done
  return 1
}

install_webhook() {
  kubectl apply -f - <"$HERE/webhook.yaml" || return
  run_on 1 sh -es <<'END'
export KUBECONFIG=/etc/kubernetes/admin.conf
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=guard -addext subjectAltName=DNS:guard.policy.svc -keyout guard.key -out guard.crt
kubectl -n policy create secret tls guard --cert guard.crt --key guard.key
kubectl -n policy rollout status deployment/guard --timeout=300s
kubectl apply -f - <<HOOK
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: guard}
webhooks:
  - name: guard.lab.invalid
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Fail
    clientConfig: {service: {namespace: policy, name: guard}, caBundle: $(base64 -w0 guard.crt)}
    rules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE, DELETE], resources: [pods]}
      - {apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [nodes, configmaps]}
HOOK
END
}
