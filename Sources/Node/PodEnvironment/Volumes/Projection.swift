internal import KubeObject
internal import KubeTypes

/// A volume whose files come from the API.
struct Projection: Equatable, Sendable {
  /// The raw value is the name of upstream's plugin, which is part of the volume's path.
  enum Kind: String, Sendable {
    case configMap = "configmap"
    case secret
    case downwardAPI = "downward-api"
    case projected
  }

  /// What the files are made from.
  struct Inputs {
    var downwardAPI: DownwardAPI
    var objects: SourceCache
    var tokens: [TokenKey: IssuedToken]
    var certificates: [PodCertificate.ID: PodCertificate] = [:]
  }

  /// Bounds what a pod can make the kubelet hold by naming one large key many times.
  private static let maxBytes = 16 << 20

  let kind: Kind
  let sources: [VolumeProjection]
  private let volumeName: String
  private let defaultMode: Int

  init?(_ volume: Volume) {
    var source = VolumeProjection()
    let mode: Int?
    if let projected = volume.projected {
      (kind, mode) = (.projected, projected.defaultMode)
    } else if let configMap = volume.configMap {
      (kind, mode) = (.configMap, configMap.defaultMode)
      source.configMap = ConfigMapProjection(storage: configMap.storage)
    } else if let secret = volume.secret {
      (kind, mode) = (.secret, secret.defaultMode)
      source.secret = SecretProjection(storage: secret.storage).with { $0.name = secret.secretName }
    } else if let downwardAPI = volume.downwardAPI {
      (kind, mode) = (.downwardAPI, downwardAPI.defaultMode)
      source.downwardAPI = DownwardAPIProjection(storage: downwardAPI.storage)
    } else {
      return nil
    }
    sources = volume.projected?.sources ?? [source]
    volumeName = volume.name
    defaultMode = mode ?? 0o644
  }

  var tokenKeys: [TokenKey] { sources.compactMap { $0.serviceAccountToken.map(TokenKey.init) } }

  var certificates: [(id: PodCertificate.ID, source: PodCertificateProjection)] {
    sources.enumerated().compactMap { index, source in
      source.podCertificate.map { (PodCertificate.ID(volume: volumeName, index: index), $0) }
    }
  }

  func payload(from inputs: Inputs) throws(PodEnvironmentError) -> Payload {
    let pod = inputs.downwardAPI.pod
    var payload = Payload(group: pod.fsGroup)
    var size = 0
    for (index, source) in sources.enumerated() {
      for file in try files(of: source, at: index, inputs) {
        size += file.bytes.count
        guard size <= Self.maxBytes else { throw Self.tooLarge }
        try payload.add(file.path, file.bytes, mode: file.mode ?? defaultMode, user: file.user)
      }
    }
    return payload
  }

  fileprivate struct File {
    var path: String
    var bytes: [UInt8]
    var mode: Int?
    var user: UInt32?
  }

  private static let tooLarge = PodEnvironmentError("the files are larger than 16 MiB together")

  private func files(of source: VolumeProjection, at index: Int, _ inputs: Inputs) throws(PodEnvironmentError)
    -> [File]
  {
    let pod = inputs.downwardAPI.pod
    if let source = source.configMap {
      let key = ObjectKey(namespace: pod.namespace, name: source.name)
      guard let map = try inputs.objects.get(ConfigMap.self, key, isOptional: source.optional) else {
        return []
      }
      var data = map.data.dictionary.mapValues { Array($0.utf8) }
      for (key, value) in map.binaryData { data[key] = value.bytes }
      return try select(
        source.items, from: data, source.optional, "configmap references non-existent config key")
    }
    if let source = source.secret {
      let key = ObjectKey(namespace: pod.namespace, name: source.name)
      guard let secret = try inputs.objects.get(Secret.self, key, isOptional: source.optional) else {
        return []
      }
      let data = secret.data.dictionary.mapValues(\.bytes)
      return try select(source.items, from: data, source.optional, "references non-existent secret key")
    }
    if let source = source.downwardAPI { return try files(of: source, inputs.downwardAPI) }
    if let source = source.serviceAccountToken {
      guard let token = inputs.tokens[TokenKey(source)] else {
        throw PodEnvironmentError("the service account token has not been issued")
      }
      return [File(path: source.path, credential: Array(token.text.utf8), of: pod)]
    }
    if let source = source.clusterTrustBundle {
      return [File(path: source.path, credential: try source.anchors(in: inputs.objects), of: pod)]
    }
    if let source = source.podCertificate {
      let id = PodCertificate.ID(volume: volumeName, index: index)
      let issued = try inputs.certificates[id, default: PodCertificate()].current(signer: source.signerName)
      let texts: [(path: String, text: String)] = [
        (source.credentialBundlePath, issued.key + issued.chain), (source.keyPath, issued.key),
        (source.certificateChainPath, issued.chain),
      ]
      return texts.filter { !$0.path.isEmpty }.map {
        File(path: $0.path, credential: Array($0.text.utf8), of: pod)
      }
    }
    return []
  }

  private func files(of source: DownwardAPIProjection, _ downwardAPI: DownwardAPI) throws(PodEnvironmentError)
    -> [File]
  {
    var files: [File] = []
    var size = 0
    for item in source.items {
      var text = ""
      if let field = item.fieldRef { text = try downwardAPI.field(field.fieldPath) }
      if let resource = item.resourceFieldRef { text = try downwardAPI.resource(resource, of: nil) }
      size += text.utf8.count
      guard size <= Self.maxBytes else { throw Self.tooLarge }
      files.append(File(path: item.path, bytes: Array(text.utf8), mode: item.mode))
    }
    return files
  }

  private func select(
    _ items: [KeyToPath], from data: [String: [UInt8]], _ isOptional: Bool?, _ complaint: String
  )
    throws(PodEnvironmentError) -> [File]
  {
    if items.isEmpty { return data.sorted { $0.key < $1.key }.map { File(path: $0.key, bytes: $0.value) } }
    var files: [File] = []
    for item in items {
      if let bytes = data[item.key] {
        files.append(File(path: item.path, bytes: bytes, mode: item.mode))
      } else if isOptional != true {
        throw PodEnvironmentError("\(complaint): \(item.key)", awaitsWatch: true)
      }
    }
    return files
  }
}

extension Projection.File {
  /// The file is private as soon as it is known who reads it.
  init(path: String, credential: [UInt8], of pod: Pod) {
    let user = pod.commonUser
    self.init(
      path: path, bytes: credential, mode: user == nil && pod.fsGroup == nil ? nil : 0o600, user: user)
  }
}
