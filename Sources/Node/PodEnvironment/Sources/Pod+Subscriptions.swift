internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes

extension Subscription {
  /// Selects one object.
  init<Object: ResourceView>(_ type: Object.Type, _ key: ObjectKey) {
    self.init(type, namespace: key.namespace, where: "metadata.name", is: key.name)
  }

  init<Object: ResourceView>(_ type: Object.Type, namespace: String, where field: String, is value: String) {
    var selector = field + "="
    for character in value { selector += "\\,=".contains(character) ? "\\\(character)" : "\(character)" }
    self.init(Object.resource, namespace: namespace, fieldSelector: selector)
  }
}

extension Pod {
  /// All that the pod's volumes, variables and image pulls read. There may be duplicates.
  var subscriptions: [Subscription] {
    var configMaps: [String?] = []
    var secrets: [String?] = spec.imagePullSecrets.map(\.name)
    var others: [Subscription?] = []
    for source in usedVolumes.compactMap(Projection.init).flatMap(\.sources) {
      configMaps.append(source.configMap?.name)
      secrets.append(source.secret?.name)
      others.append(source.clusterTrustBundle?.subscription)
      if source.podCertificate != nil { others.append(certificateSubscription) }
    }
    for container in containersOfAllKinds {
      for source in container.envFrom {
        configMaps.append(source.configMapRef?.name)
        secrets.append(source.secretRef?.name)
      }
      for source in container.env.compactMap(\.valueFrom) {
        configMaps.append(source.configMapKeyRef?.name)
        secrets.append(source.secretKeyRef?.name)
      }
    }
    func keys(_ names: [String?]) -> [ObjectKey] {
      names.compactMap { $0 }.filter { !$0.isEmpty }.map { ObjectKey(namespace: namespace, name: $0) }
    }
    return keys(configMaps).map { Subscription(ConfigMap.self, $0) }
      + keys(secrets).map { Subscription(Secret.self, $0) } + serviceSubscriptions + others.compactMap { $0 }
  }

  /// The node's requests in the pod's namespace.
  var certificateSubscription: Subscription {
    Subscription(PodCertificateRequest.self, namespace: namespace, where: "spec.nodeName", is: spec.nodeName)
  }

  /// The API server's Service, and those of the pod's namespace unless the pod declines them.
  var serviceSubscriptions: [Subscription] {
    let apiServer = Subscription(Service.self, ObjectKey(namespace: "default", name: "kubernetes"))
    guard spec.enableServiceLinks != false else { return [apiServer] }
    return [apiServer, Subscription(Service.resource, namespace: namespace)]
  }
}
