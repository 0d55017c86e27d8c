import Foundation
import KubeObject
import KubeTypes

/// A static pod, which needs no API server, named `web` in `default`. The text is the content of its spec, in YAML's flow style.
func makePod(_ spec: String) throws -> Pod {
  let text = """
    {metadata: {name: web, namespace: default, uid: u1, labels: {app: web},
      annotations: {kubernetes.io/config.source: file}}, spec: {\(spec)}}
    """
  return Pod(try YAML.parse(Array(text.utf8)))
}

func parse<Value: View>(_ yaml: String) throws -> Value { Value(try YAML.parse(Array(yaml.utf8))) }

/// A directory that is removed with this object.
final class Scratch: Sendable {
  let path = "/tmp/tern-runtime-" + UUID().uuidString.prefix(8)

  init(files: [String: String] = [:]) throws {
    try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
    for (name, text) in files { try write(text, to: name) }
  }

  deinit { try? FileManager.default.removeItem(atPath: path) }

  func write(_ text: String, to name: String) throws {
    let url = URL(fileURLWithPath: "\(path)/\(name)")
    try FileManager.default.createDirectory(
      at: url.deletingLastPathComponent(), withIntermediateDirectories: true)
    try Data(text.utf8).write(to: url)
  }

  func text(_ name: String) -> String? { try? String(contentsOfFile: "\(path)/\(name)", encoding: .utf8) }

  func names(in directory: String) -> [String] {
    ((try? FileManager.default.contentsOfDirectory(atPath: "\(path)/\(directory)")) ?? []).sorted()
  }
}
