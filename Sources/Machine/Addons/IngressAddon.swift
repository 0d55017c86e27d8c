internal import Host
internal import KubeClient
internal import KubeObject
internal import KubeSchema
package import MachineState

/// Traefik, as a file in the folder of add-ons. It is the owner's from then on, and no upgrade changes it.
package enum IngressAddon {
  package static let version = "v3.7.20"
  private static let repository = "docker.io/library/traefik"
  /// The digest of the image's index, which covers all architectures.
  private static let digest = "sha256:8301d6f60957a422f98918aacf2b01482abde3e74ead3719aabdb7c64045fe28"
  private static let file = "traefik.yaml"

  /// Adds only what the cluster lacks. The owner's version may come from another master, from a backup or from Helm,
  /// and a new file here would replace it. Returns what to tell the user.
  package static func install(on machine: Machine) async throws -> String {
    let directory = machine.layout.addonDirectory
    let (hasTraefik, groups, records) = try await observe(machine)
    func exists(_ file: String) throws -> Bool {
      try records.contains { $0.name == file && !$0.entries.isEmpty }
        || SmallFile.readIfPresent("\(directory)/\(file)") != nil
    }
    try DurableFile.createDirectory(directory)
    var report = [
      "Traefik is there already, and stays as it is. `tern addon ingress --print` shows this release's file."
    ]
    if try !hasTraefik && !exists(file) {
      try SmallFile.replace("\(directory)/\(file)", with: Array(manifest.utf8))
      report = ["Traefik will serve Ingresses on ports 80 and 443, as \(directory)/\(file) says."]
    }
    for download in [CRDDownload.gatewayAPI, .traefik] {
      if try groups.contains(download.group) || exists(download.file) {
        report.append("The CRDs of \(download.title) are there already, and stay as they are.")
      } else {
        report.append(await download.save(in: directory))
      }
    }
    return report.joined(separator: "\n")
  }

  /// Returns the version of Traefik that the add-on runs, if it is older than this release's.
  package static func outdatedVersion(in record: AddonRecord) -> String? {
    func numbers(_ tag: String) -> [Int] {
      tag.trimmingPrefix("v").split(separator: ".").compactMap { Int($0) }
    }
    return record.entries.flatMap { $0.object.array(at: "spec", "template", "spec", "containers") }
      .map { $0.string(at: "image") }.filter { $0.hasPrefix(repository + ":") }
      .map { String($0.dropFirst(repository.count + 1).prefix { $0 != "@" }) }
      .first { numbers($0).count == 3 && numbers($0).lexicographicallyPrecedes(numbers(version)) }
  }

  private static func observe(_ machine: Machine) async throws -> (
    hasTraefik: Bool, groups: Set<String>, records: [AddonRecord]
  ) {
    // The Namespace outlasts a removal, and the manifest sets none of its fields.
    let references = try Manifest(Array(manifest.utf8)).references.filter { $0.kind != "Namespace" }
    do {
      return try await machine.kubeconfig().withClient(timeout: KubeClient.defaultTimeout) { client in
        let records = try await AddonStore(client).list()
        let discovery = Discovery(try await client.discoveryDocuments())
        var hasTraefik = records.flatMap(\.references).contains(where: references.contains)
        for path in references.compactMap({ $0.path(in: discovery) }) where !hasTraefik {
          hasTraefik = try await AddonApplier.get(path, client) != nil
        }
        return (hasTraefik, Set(discovery.all.map(\.kind.group)), records)
      }
    } catch {
      throw CommandFailure(
        "cannot tell whether the cluster has Traefik: \(error.explanation). Run `tern addon ingress` again.")
    }
  }

  package static let manifest = """
    # Traefik, for Ingress and Gateway API. Edit this file to change it, or delete the file to remove it.
    apiVersion: v1
    kind: Namespace
    metadata: {name: traefik}
    ---
    apiVersion: v1
    kind: ServiceAccount
    metadata: {name: traefik, namespace: traefik}
    ---
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata: {name: traefik}
    rules:
    - apiGroups: ["", discovery.k8s.io]
      resources: [namespaces, nodes, services, secrets, configmaps, endpointslices]
      verbs: [get, list, watch]
    - apiGroups: [""]
      resources: [pods]
      verbs: [get]
    - apiGroups: [networking.k8s.io]
      resources: [ingresses, ingressclasses]
      verbs: [get, list, watch]
    - apiGroups: [networking.k8s.io]
      resources: [ingresses/status]
      verbs: [update]
    - apiGroups: [gateway.networking.k8s.io, traefik.io]
      resources: ["*"]
      verbs: [get, list, watch]
    - apiGroups: [gateway.networking.k8s.io]
      resources: ["*/status"]
      verbs: [update]
    ---
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRoleBinding
    metadata: {name: traefik}
    roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: traefik}
    subjects: [{kind: ServiceAccount, name: traefik, namespace: traefik}]
    ---
    apiVersion: networking.k8s.io/v1
    kind: IngressClass
    metadata:
      name: traefik
      annotations: {ingressclass.kubernetes.io/is-default-class: "true"}
    spec: {controller: traefik.io/ingress-controller}
    ---
    apiVersion: gateway.networking.k8s.io/v1
    kind: GatewayClass
    metadata:
      name: traefik
      annotations: {tern.dev/optional: "true"}  # it waits for its CRD
    spec: {controllerName: traefik.io/gateway-controller}
    ---
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: traefik, namespace: traefik}
    spec:
      selector: {matchLabels: {app: traefik}}
      template:
        metadata: {labels: {app: traefik}}
        spec:
          serviceAccountName: traefik
          enableServiceLinks: false
          securityContext:
            runAsUser: 65532
            runAsGroup: 65532
            sysctls: [{name: net.ipv4.ip_unprivileged_port_start, value: "0"}]
          containers:
          - name: traefik
            image: \(repository):\(version)@\(digest)
            args:
            - --entryPoints.web.address=:80
            - --entryPoints.websecure.address=:443
            - --entryPoints.websecure.http.tls=true
            - --providers.kubernetesIngress.ingressEndpoint.publishedService=traefik/traefik
            - --providers.kubernetesGateway.statusAddress.service.namespace=traefik
            - --providers.kubernetesGateway.statusAddress.service.name=traefik
            - --providers.kubernetesCRD
            # Add --core.strictTLSOptions if a TLSOption requires client certificates (GHSA-g55h-rg46-x9c5).
            - --global.checkNewVersion=false
            - --ping
            readinessProbe: {httpGet: {path: /ping, port: 8080}, periodSeconds: 2}
            resources: {requests: {cpu: 50m, memory: 64Mi}}
            securityContext:
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
              capabilities: {drop: [ALL]}
    ---
    apiVersion: v1
    kind: Service
    metadata: {name: traefik, namespace: traefik}
    spec:
      type: LoadBalancer
      ipFamilyPolicy: PreferDualStack
      selector: {app: traefik}
      ports: [{name: web, port: 80}, {name: websecure, port: 443}]

    """
}
