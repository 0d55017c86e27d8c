# Values for the Helm chart kube-prometheus-stack, on a cluster of `tern init`.
#
# The chart's Services select the components' pods, and Tern's components are processes. So these jobs find them by
# their Nodes. The components stay enabled, which keeps their dashboards and rules.
kubeControllerManager: {service: {enabled: false}, serviceMonitor: {enabled: false}}
kubeScheduler: {service: {enabled: false}, serviceMonitor: {enabled: false}}
kubeEtcd: {service: {enabled: false}, serviceMonitor: {enabled: false}}
kubeProxy: {service: {enabled: false}, serviceMonitor: {enabled: false}}

prometheus:
  prometheusSpec:
    additionalScrapeConfigs:
      # As in the chart's own jobs, the certificates of these two are not verified.
      - job_name: kube-controller-manager
        kubernetes_sd_configs: [{role: node}]
        scheme: https
        authorization: {credentials_file: /var/run/secrets/kubernetes.io/serviceaccount/token}
        tls_config: {insecure_skip_verify: true}
        relabel_configs:
          - source_labels: [__meta_kubernetes_node_labelpresent_node_role_kubernetes_io_control_plane]
            regex: "true"
            action: keep
          - {source_labels: [__address__], regex: '(.+):\d+', target_label: __address__, replacement: '$1:10257'}
      - job_name: kube-scheduler
        kubernetes_sd_configs: [{role: node}]
        scheme: https
        authorization: {credentials_file: /var/run/secrets/kubernetes.io/serviceaccount/token}
        tls_config: {insecure_skip_verify: true}
        relabel_configs:
          - source_labels: [__meta_kubernetes_node_labelpresent_node_role_kubernetes_io_control_plane]
            regex: "true"
            action: keep
          - {source_labels: [__address__], regex: '(.+):\d+', target_label: __address__, replacement: '$1:10259'}
      - job_name: kube-etcd
        kubernetes_sd_configs: [{role: node}]
        relabel_configs:
          - source_labels:
              - __meta_kubernetes_node_labelpresent_node_role_kubernetes_io_control_plane
              - __meta_kubernetes_node_labelpresent_tern_dev_arbiter
            regex: ".*true.*"
            action: keep
          - {source_labels: [__address__], regex: '(.+):\d+', target_label: __address__, replacement: '$1:2381'}
      - job_name: coredns
        kubernetes_sd_configs: [{role: node}]
        relabel_configs:
          - source_labels: [__meta_kubernetes_node_labelpresent_tern_dev_dns_port]
            regex: "true"
            action: keep
          - {source_labels: [__address__], regex: '(.+):\d+', target_label: __address__, replacement: '$1:9153'}
      # Each node needs --proxy-arg=--metrics-bind-address=0.0.0.0:10249.
      - job_name: kube-proxy
        kubernetes_sd_configs: [{role: node}]
        relabel_configs:
          - {source_labels: [__meta_kubernetes_node_labelpresent_tern_dev_arbiter], regex: "true", action: drop}
          - {source_labels: [__address__], regex: '(.+):\d+', target_label: __address__, replacement: '$1:10249'}
