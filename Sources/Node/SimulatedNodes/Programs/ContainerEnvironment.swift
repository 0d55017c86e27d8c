internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// The variables and the files that the commands of one container instance see.
struct ContainerEnvironment {
  /// A file, named by what it lives and dies with.
  enum Location {
    case pod(String)
    case node(String)
  }

  let pod: Pod
  let container: Container
  let instanceID: String

  /// Nil for a value that comes from somewhere else than the pod.
  func variable(_ name: String) -> String? {
    if name == "RANDOM" { return "\(stableHash(of: instanceID) % 32768)" }
    guard let entry = container.env.last(where: { $0.name == name }) else {
      return name == "HOSTNAME" ? (pod.spec.hostname.isEmpty ? pod.name : pod.spec.hostname) : nil
    }
    guard let source = entry.valueFrom else { return entry.value }
    guard let field = source.fieldRef?.fieldPath else { return nil }
    for (prefix, map) in [("metadata.labels['", pod.labels), ("metadata.annotations['", pod.annotations)]
    where field.hasPrefix(prefix) {
      return map[String(field.dropFirst(prefix.count).dropLast(2))] ?? ""
    }
    return [
      "metadata.name": pod.name, "metadata.namespace": pod.namespace, "spec.nodeName": pod.spec.nodeName,
    ][field]
  }

  func location(of path: String) -> Location {
    let mount = container.volumeMounts.filter {
      path.hasPrefix($0.mountPath.hasSuffix("/") ? $0.mountPath : $0.mountPath + "/")
    }
    .max { $0.mountPath.count < $1.mountPath.count }
    guard let mount, let volume = pod.spec.volumes.first(where: { $0.name == mount.name }) else {
      return .pod("\(instanceID):\(path)")
    }
    let inside = path.dropFirst(mount.mountPath.count).drop { $0 == "/" }
    if let hostPath = volume.hostPath { return .node("\(hostPath.path)/\(inside)") }
    if let claim = pod.claimName(of: volume) { return .node("\(pod.namespace)/\(claim):\(inside)") }
    return .pod("\(volume.name):\(inside)")
  }
}
