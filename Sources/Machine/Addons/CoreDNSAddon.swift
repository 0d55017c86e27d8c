internal import Host
internal import KubeClient
internal import KubeObject
package import MachineState

/// CoreDNS in pods, as a file in the folder of add-ons. Other software relies on the names, labels and ports that
/// kubeadm gives it. The file is the owner's from then on, and no upgrade changes it.
package enum CoreDNSAddon {
  private static let file = "coredns.yaml"
  private static let configMaps = "/api/v1/namespaces/kube-system/configmaps"
  private static let deployment = "/apis/apps/v1/namespaces/kube-system/deployments/coredns"

  /// Leaves a CoreDNS or a Corefile that the cluster has as it is. Returns what to tell the user.
  package static func install(on machine: Machine, domain: String) async throws -> String {
    let path = "\(machine.layout.addonDirectory)/\(file)"
    let address = try ClusterSettings.load(machine.layout).clusterDNS
    do {
      return try await machine.kubeconfig().withClient(timeout: KubeClient.defaultTimeout) { client in
        guard try SmallFile.readIfPresent(path) == nil,
          try await !AddonStore(client).list().contains(where: { $0.name == file && !$0.entries.isEmpty }),
          try await AddonApplier.get(deployment, client) == nil
        else { return "CoreDNS is there already, and stays as it is." }
        // Guides edit this ConfigMap with kubectl. If it were in the file, the add-on would undo that.
        if try await AddonApplier.get(configMaps + "/coredns", client) == nil {
          let object: JSONValue = [
            "metadata": ["name": "coredns"], "data": ["Corefile": .string(corefile(domain))],
          ]
          _ = try await client.raw("POST", configMaps, body: object.encoded())
        }
        var report = "CoreDNS will answer for the cluster once one of its pods is ready, as \(path) says."
        if try await AddonApplier.get(configMaps + "/kube-dns", client) != nil {
          report += "\nIt does not read the ConfigMap kube-dns. Add those entries to the ConfigMap coredns."
        }
        try DurableFile.createDirectory(machine.layout.addonDirectory)
        try SmallFile.replace(path, with: Array(manifest(address: address).utf8))
        return report
      }
    } catch {
      throw CommandFailure("cannot add CoreDNS: \(error.explanation). Run `tern addon coredns` again.")
    }
  }

  /// It behaves as `tern dns` does: only other names than the cluster's are cached, and servers are asked in order.
  private static func corefile(_ domain: String) -> String {
    """
    .:53 {
        kubernetes \(domain) in-addr.arpa ip6.arpa {
            pods insecure
            fallthrough in-addr.arpa ip6.arpa
        }
        forward . /etc/resolv.conf {
            policy sequential
            max_concurrent 1000
        }
        cache 30 {
            disable success \(domain)
            disable denial \(domain)
        }
        loadbalance
        loop
        reload
        errors
        prometheus :9153
        ready
        health {
            lameduck 5s
        }
    }

    """
  }

  static func manifest(address: IPAddress) -> String {
    """
    # CoreDNS. Edit this file to change it, or delete the file to go back to Tern's own DNS.
    # For the Corefile, run `kubectl -n kube-system edit configmap coredns`.
    apiVersion: v1
    kind: Service
    metadata:
      name: kube-dns
      namespace: kube-system
      labels: {k8s-app: kube-dns, kubernetes.io/cluster-service: "true", kubernetes.io/name: CoreDNS}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "9153"}
    spec:
      clusterIP: "\(address.text)"
      selector: {k8s-app: kube-dns}
      ports:
        - {name: dns, port: 53, protocol: UDP}
        - {name: dns-tcp, port: 53, protocol: TCP}
        - {name: metrics, port: 9153, protocol: TCP}
    ---
    \(workload)
    """
  }

  private static let workload = """
    apiVersion: v1
    kind: ServiceAccount
    metadata: {name: coredns, namespace: kube-system}
    ---
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata: {name: "system:coredns"}
    rules:
      - {apiGroups: [""], resources: [endpoints, namespaces, pods, services], verbs: [list, watch]}
      - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch]}
    ---
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRoleBinding
    metadata: {name: "system:coredns"}
    roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:coredns"}
    subjects: [{kind: ServiceAccount, name: coredns, namespace: kube-system}]
    ---
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: coredns
      namespace: kube-system
      labels: {k8s-app: kube-dns}
    spec:
      replicas: 2
      selector:
        matchLabels: {k8s-app: kube-dns}
      template:
        metadata:
          labels: {k8s-app: kube-dns}
        spec:
          serviceAccountName: coredns
          priorityClassName: system-cluster-critical
          dnsPolicy: Default
          tolerations:
            - {key: CriticalAddonsOnly, operator: Exists}
            - {key: node-role.kubernetes.io/control-plane, effect: NoSchedule}
          topologySpreadConstraints:
            - maxSkew: 1
              topologyKey: kubernetes.io/hostname
              whenUnsatisfiable: ScheduleAnyway
              labelSelector:
                matchLabels: {k8s-app: kube-dns}
          volumes:
            - {name: config-volume, configMap: {name: coredns}}
          containers:
            - name: coredns
              image: registry.k8s.io/coredns/coredns:v1.14.2
              args: [-conf, /etc/coredns/Corefile]
              volumeMounts:
                - {name: config-volume, mountPath: /etc/coredns, readOnly: true}
              ports:
                - {name: dns, containerPort: 53, protocol: UDP}
                - {name: dns-tcp, containerPort: 53, protocol: TCP}
                - {name: metrics, containerPort: 9153, protocol: TCP}
              readinessProbe:
                httpGet: {path: /ready, port: 8181}
              livenessProbe:
                httpGet: {path: /health, port: 8080}
                initialDelaySeconds: 60
                timeoutSeconds: 5
              resources:
                requests: {cpu: 100m, memory: 70Mi}
                limits: {memory: 170Mi}
              securityContext:
                readOnlyRootFilesystem: true
                allowPrivilegeEscalation: false
                capabilities: {drop: [ALL], add: [NET_BIND_SERVICE]}
    # end

    """
}
