internal import KubeObject
internal import KubeTypes
internal import PKI

/// A volume as its CSI driver knows it. Several PersistentVolumes can stand for the same one.
struct CSIVolume: Hashable, Sendable {
  static let uniqueNamePrefix = "kubernetes.io/csi/"

  let driver: String
  let handle: String

  init?(_ volume: PersistentVolume) {
    guard let source = volume.spec.csi, !source.driver.isEmpty else { return nil }
    driver = source.driver
    handle = source.volumeHandle
  }

  init?(uniqueName: String) {
    guard uniqueName.utf8.starts(with: Self.uniqueNamePrefix.utf8) else { return nil }
    let rest = uniqueName.utf8.dropFirst(Self.uniqueNamePrefix.utf8.count)
    guard let separator = rest.firstIndex(of: UInt8(ascii: "^")) else { return nil }
    driver = String(decoding: rest[..<separator], as: UTF8.self)
    handle = String(decoding: rest[separator...].dropFirst(), as: UTF8.self)
  }

  /// The name in a node's `volumesAttached` and `volumesInUse`.
  var uniqueName: String { "\(Self.uniqueNamePrefix)\(driver)^\(handle)" }

  /// Kubelets compute the same name to find the attachment.
  func attachmentName(on node: String) -> String {
    "csi-" + Hex.encode(SHA256.hash(Array("\(handle)\(driver)\(node)".utf8)))
  }
}
