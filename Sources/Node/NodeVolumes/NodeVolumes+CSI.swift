internal import CSI
internal import HTTP2
internal import Host
internal import KubeClient
internal import KubeObject
internal import KubeTypes
internal import SwiftProtobuf
internal import VolumeManager

extension CSITokenRequest {
  struct Key: Hashable {
    var audience: String
    var seconds: Int?
  }
}

/// Puts together the requests to CSI drivers.
extension NodeVolumes {
  func driver(of record: VolumeRecord) throws -> (client: CSIClient, traits: VolumeDriver) {
    guard let instance = registry.instances[record.driver]?.last, let traits = manager.driver(of: record)
    else {
      throw VolumeCall.Failure("the CSI driver \(record.driver) has left", isFinal: true)
    }
    return (instance.client, traits)
  }

  func stage(_ use: VolumeUse, as record: VolumeRecord) async throws {
    let (client, traits) = try driver(of: record)
    var request = CSIStageRequest()
    (request.volumeID, request.stagingTargetPath) = (record.handle, layout.stagingPath(record))
    (request.volumeCapability, request.volumeContext) = (Self.capability(use, traits), use.attributes)
    request.secrets = try await api.secret(use.stageSecret)
    request.publishContext = try await publishContext(of: use, traits)
    try await BlockingThread.run { [layout] in try layout.recordStage(record) }
    try await client.stage(request)
  }

  func publish(_ use: VolumeUse, staged: VolumeRecord?) async throws {
    let (client, traits) = try driver(of: use.record)
    var request = CSIPublishRequest()
    (request.volumeID, request.readonly) = (use.record.handle, use.isReadOnly)
    request.stagingTargetPath = staged.map(layout.stagingPath) ?? ""
    request.targetPath = layout.targetPath(use.record, use.pod.uid)
    request.volumeCapability = Self.capability(use, traits)
    request.volumeContext = traits.publishAttributes(of: use)
    request.secrets = try await api.secret(use.publishSecret)
    if let spec = traits.spec, !spec.tokenRequests.isEmpty {
      let (key, text) = (
        "csi.storage.k8s.io/serviceAccount.tokens", try await tokens(spec.tokenRequests, use.pod)
      )
      if spec.serviceAccountTokenInSecrets == true {
        request.secrets[key] = text
      } else {
        request.volumeContext[key] = text
      }
    }
    request.publishContext = try await publishContext(of: use, traits)
    try await BlockingThread.run { [layout] in try layout.recordPublication(use.record, use.pod.uid) }
    try await client.publish(request)
  }

  func expand(_ use: VolumeUse, staged: VolumeRecord?, toBytes bytes: Int64, secrets: [String: String])
    async throws
  {
    let (client, traits) = try driver(of: use.record)
    var request = CSIExpandRequest()
    (request.volumeID, request.volumePath) = (use.record.handle, layout.targetPath(use.record, use.pod.uid))
    request.stagingTargetPath = staged.map(layout.stagingPath) ?? ""
    (request.volumeCapability, request.secrets) = (Self.capability(use, traits), secrets)
    request.capacityRange.requiredBytes = bytes
    try await client.expand(request)
  }

  func usage(of record: VolumeRecord, podUID: String) async -> VolumeUsage? {
    guard let (client, traits) = try? driver(of: record), traits.capabilities.contains(.statistics),
      let response = try? await client.statistics(of: record.handle, at: layout.targetPath(record, podUID))
    else { return nil }
    var usage = VolumeUsage()
    for part in response.usage {
      let (total, free, used) = (max(part.total, 0), max(part.available, 0), max(part.used, 0))
      if part.unit == 1 { (usage.capacityBytes, usage.availableBytes, usage.usedBytes) = (total, free, used) }
      if part.unit == 2 { (usage.inodes, usage.inodesFree, usage.inodesUsed) = (total, free, used) }
    }
    return usage
  }

  func attachment(of use: VolumeUse) async throws(APIStatus) -> VolumeAttachment {
    try await api.get(VolumeAttachment.self, ObjectKey(name: use.record.attachmentName(on: layout.nodeName)))
  }

  /// The attachment is read afresh and last, since the watch of the Node may lag behind a forced detach.
  private func publishContext(of use: VolumeUse, _ traits: VolumeDriver) async throws -> [String: String] {
    guard traits.needsAttachment(of: use.record) else { return [:] }
    let attachment = try await attachment(of: use)
    guard attachment.status.attached, !attachment.isDeleting else {
      throw VolumeCall.Failure("the volume is not attached to this node, or is being detached", isFinal: true)
    }
    return attachment.status.attachmentMetadata.dictionary
  }

  /// A token is used again for 80% of its life, so that republishing does not flood the API server.
  private func tokens(_ requests: [CSITokenRequest], _ pod: Pod) async throws -> String {
    var all: JSONValue = [:]
    for request in requests {
      let key = CSITokenRequest.Key(audience: request.audience, seconds: request.expirationSeconds)
      let now = Timestamp.now().seconds
      var token = tokens[pod.uid]?[key]
      if (token?.renewal ?? now) <= now {
        let status = try await api.token(for: pod, request)
        let life = min((status.expirationTimestamp?.seconds ?? now) - now, Int64(key.seconds ?? 3600))
        token = (status, now + min(life / 5 * 4, 24 * 3600))
        tokens[pod.uid, default: [:]][key] = token
      }
      all[request.audience] = token?.status.json
    }
    return all.text
  }

  private static func capability(_ use: VolumeUse, _ traits: VolumeDriver) -> CSIVolumeCapability {
    var capability = CSIVolumeCapability()
    capability.accessMode.value = traits.accessMode(of: use)
    guard !use.record.isBlock else {
      capability.block = CSIEmpty()
      return capability
    }
    capability.mount = .with { ($0.fsType, $0.mountFlags) = (use.fsType, use.mountOptions) }
    if traits.capabilities.contains(.mountGroup), let group = use.fsGroup {
      capability.mount.volumeMountGroup = "\(group)"
    }
    return capability
  }
}
