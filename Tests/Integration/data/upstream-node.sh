#!/bin/sh
# The `command` of a node of `tern up` that runs upstream's kubelet and kube-proxy, from $KUBERNETES_BIN, beside
# Tern's DNS server and node network. Its arguments are the command line of `tern node`.
set -eu
for argument; do
  case ${previous:-} in
  --node-ip) address=$argument ;;
  --cluster-dns) dns=$argument ;;
  --cluster-cidr) pods=$argument ;;
  esac
  previous=$argument
done
cd /etc/kubernetes

# The kubelet would change these for the whole machine.
for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
  file=$(mktemp -p /run)
  echo "${setting#*=}" >"$file"
  mount --bind "$file" "/proc/sys/${setting%=*}"
done

cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {x509: {clientCAFile: ca.crt}}
tlsCertFile: kubelet.crt
tlsPrivateKeyFile: kubelet.key
clusterDNS: [$dns]
clusterDomain: cluster.local
cgroupDriver: cgroupfs
failCgroupV1: false
failSwapOn: false
protectKernelDefaults: true
oomScoreAdj: 0
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 10Mi, nodefs.available: 10Mi}
nodeLeaseDurationSeconds: 8
nodeStatusUpdateFrequency: 2s
END
while :; do
  "$KUBERNETES_BIN/kubelet" --config kubelet.yaml --kubeconfig kubelet.conf --node-ip "$address" \
    --node-labels tern.dev/dns-port=1053 >>/var/log/kubelet.log 2>&1 &
  echo $! >/run/tern/kubelet.pid
  wait $! || sleep 1
done &
"$KUBERNETES_BIN/kube-proxy" --kubeconfig kubelet.conf --proxy-mode nftables --cluster-cidr "$pods" \
  --oom-score-adj 0 --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 \
  --conntrack-tcp-timeout-close-wait 0 >>/var/log/kube-proxy.log 2>&1 &
echo $! >/run/tern/proxy.pid
exec "$@" --without kubelet,proxy
