import ControllerRuntime
import Glibc
import KubeObject
import KubeTypes
import Synchronization

@testable import PodEnvironment

extension View {
  init(yaml: String) throws { self.init(try YAML.parse(Array(yaml.utf8))) }
}

/// The arguments are fields in YAML's flow style.
func makePod(_ spec: String, uid: String = "u1", metadata: String = "") throws -> Pod {
  try Pod(yaml: "{metadata: {name: web, namespace: shop, uid: \(uid), \(metadata)}, spec: {\(spec)}}")
}

/// A pod whose container mounts the volume `v` at /v.
func makePod(volume: String, more: String = "", metadata: String = "") throws -> Pod {
  try makePod(
    "containers: [{name: c, volumeMounts: [{name: v, mountPath: /v}]}], volumes: [{name: v, \(volume)}], \(more)",
    metadata: metadata)
}

func makeConfigMap(_ data: String, more: String = "") throws -> ConfigMap {
  try ConfigMap(yaml: "{metadata: {name: config, namespace: shop}, data: {\(data)}, \(more)}")
}

func makeSecret(_ data: [String: String], type: String = "Opaque") throws -> Secret {
  var secret = try Secret(yaml: "{metadata: {name: keys, namespace: shop}, type: \(type)}")
  for (key, value) in data { secret.data[key] = Base64Data(text: value) }
  return secret
}

func makePayload(_ files: [String: String], mode: Int = 0o644, group: UInt32? = nil) throws -> Payload {
  var payload = Payload(group: group)
  for (path, text) in files { try payload.add(path, Array(text.utf8), mode: mode) }
  return payload
}

/// The description of what the body throws.
func failure(of body: () throws -> Any) -> String? {
  do { _ = try body() } catch { return "\(error)" }
  return nil
}

extension Subscription {
  func selects(_ object: any ResourceView) -> Bool {
    resource == type(of: object).resource && namespace == object.namespace
      && ["", "metadata.name=\(object.name)", spec("signerName", of: object), spec("nodeName", of: object)]
        .contains(fieldSelector)
  }

  private func spec(_ field: String, of object: any ResourceView) -> String {
    "spec.\(field)=\(object.json.string(at: "spec", field))"
  }
}

extension SourceCache {
  /// A cache in which all of the pod's watches are synced.
  init(for pod: Pod, _ objects: [any ResourceView] = []) {
    self.init()
    for case .start(let id, let subscription) in add(pod) {
      _ = apply(
        [.replace(objects.filter(subscription.selects).map { $0.packed }, resourceVersion: "1")], from: id)
    }
  }
}

/// Only remembers its mounts, so it needs no root.
final class FakeMounter: Mounter {
  let memory = Mutex<[String: Int64?]>([:])

  func isMemoryMounted(at path: String) -> Bool { memory.withLock { $0[path] != nil } }
  func mountMemory(at path: String, bytes: Int64?) { memory.withLock { $0[path] = bytes } }
  func mountHugePages(at path: String, size: Int64) { mountMemory(at: path, bytes: size) }
  func bind(_ source: OpenFile, at path: String) {}
  func unmount(_ name: OpenFile.Name, in directory: OpenFile) -> Bool { false }
}

/// A directory that is removed with its value. Paths are relative to it.
final class Scratch: Sendable {
  let path: String

  init() {
    var template = Array("/tmp/tern-pod-environment-XXXXXX".utf8CString)
    path = template.withUnsafeMutableBufferPointer { String(cString: mkdtemp($0.baseAddress!)) }
  }

  deinit { try? OpenFile(path: "/tmp").removeTree(String(path.dropFirst(5)), mounter: FakeMounter()) }

  func directory(_ relative: String = ".") throws -> OpenFile {
    try OpenFile.makeDirectories("\(path)/\(relative)", mode: 0o755)
  }

  func write(_ text: String, to relative: String) throws {
    _ = try directory(relative.pathComponents.dropLast().joined(separator: "/"))
    try OpenFile(path: "\(path)/\(relative)", flags: O_WRONLY | O_CREAT | O_TRUNC).write(Array(text.utf8))
  }

  func link(_ relative: String, to target: String) {
    precondition(symlink(target, "\(path)/\(relative)") == 0)
  }
  func text(_ relative: String) -> String? { try? PodDirectory.nodeFile("\(path)/\(relative)") }
  func status(_ relative: String) -> stat? { stat(path: "\(path)/\(relative)") }
}
