internal import Host
package import MachineState

/// Traefik, as a file in the folder of add-ons. It is the owner's from then on, and no upgrade changes it.
package enum IngressAddon {
  /// Keeps the files that exist. Returns what to tell the user.
  package static func install(on machine: Machine) async throws -> String {
    let file = machine.layout.addonDirectory + "/traefik.yaml"
    var report = "\(file) exists, and stays as it is."
    if try SmallFile.readIfPresent(file) == nil {
      try DurableFile.createDirectory(machine.layout.addonDirectory)
      try SmallFile.replace(file, with: Array(manifest.utf8))
      report = "Traefik will serve Ingresses on ports 80 and 443, as \(file) says."
    }
    return await report + "\n" + GatewayAPIAddon.install(on: machine)
  }

  static let manifest = """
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
    - apiGroups: [networking.k8s.io]
      resources: [ingresses, ingressclasses]
      verbs: [get, list, watch]
    - apiGroups: [networking.k8s.io]
      resources: [ingresses/status]
      verbs: [update]
    - apiGroups: [gateway.networking.k8s.io]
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
            image: docker.io/library/traefik:v3.7.1
            args:
            - --entryPoints.web.address=:80
            - --entryPoints.websecure.address=:443
            - --entryPoints.websecure.http.tls=true
            - --providers.kubernetesIngress.ingressEndpoint.publishedService=traefik/traefik
            - --providers.kubernetesGateway.statusAddress.service.namespace=traefik
            - --providers.kubernetesGateway.statusAddress.service.name=traefik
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
