internal import HTTP
internal import KubeObject

/// `/statusz` and `/flagz` (KEP-4827 and KEP-4828): text for people, or an object for clients that ask for its kind.
struct DebugPages: Sendable {
  private static let group = "config.k8s.io"

  private let startTime = SystemClock.now()
  private let flags: [String: String]

  /// - arguments: the command line. Secrets are given in files, so it holds none.
  init(arguments: [String]) {
    var flags: [String: [String]] = [:]
    for (argument, next) in zip(arguments, arguments.dropFirst() + ["--"]) where argument.hasPrefix("--") {
      let parts = argument.dropFirst(2).split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      let value = parts.count > 1 ? String(parts[1]) : next.hasPrefix("--") ? "true" : next
      flags[String(parts[0]), default: []].append(value)
    }
    self.flags = flags.mapValues { $0.joined(separator: ",") }
  }

  func statusz(accept: String?, paths: [String]) throws(APIStatus) -> WebResponse {
    let uptime = Int(SystemClock.now().seconds - startTime.seconds)
    let (binary, emulation) = (
      String(ServerVersion.git.dropFirst()), "\(ServerVersion.major).\(ServerVersion.minor)"
    )
    let fields: JSONObject = [
      "startTime": .string(startTime.text), "uptimeSeconds": .number(JSONNumber(uptime)), "goVersion": "",
      "binaryVersion": .string(binary), "emulationVersion": .string(emulation),
      "paths": .array(paths.map { .string($0) }),
    ]
    let lines = [
      "Started: \(startTime.text)", "Up: \(uptime / 3600) hr \(uptime / 60 % 60) min \(uptime % 60) sec",
      "Binary version: \(binary)", "Emulation version: \(emulation)",
      "Paths: " + paths.joined(separator: " "),
    ]
    return try Self.page("Statusz", fields, lines, accept: accept)
  }

  /// Shows the flags that were given, without the defaults of the others.
  func flagz(accept: String?) throws(APIStatus) -> WebResponse {
    let sorted = flags.sorted { $0.key < $1.key }
    var object = JSONObject()
    for (name, value) in sorted { object[name] = .string(value) }
    return try Self.page("Flagz", ["flags": .object(object)], sorted.map { "\($0)=\($1)" }, accept: accept)
  }

  private static func page(
    _ kind: String, _ fields: JSONObject, _ lines: [String], accept: String?
  ) throws(APIStatus) -> WebResponse {
    for range in MediaRange.list(accept.flatMap { $0.isEmpty ? nil : $0 } ?? "*/*") {
      let type = "\(range.type)/\(range.subtype)"
      if ["*/*", "text/*", "text/plain"].contains(type) {
        let header = ["kube-apiserver \(kind.lowercased())", "Warning: This page is for debugging only.", ""]
        return Responses.text(200, (header + lines).joined(separator: "\n") + "\n")
      }
      guard ["application/json", "application/yaml"].contains(type), range.parameter("as") == kind,
        range.parameter("g") == group, let version = range.parameter("v"),
        ["v1alpha1", "v1beta1"].contains(version)
      else { continue }
      var object: JSONValue = [
        "kind": .string(kind), "apiVersion": .string("\(group)/\(version)"),
        "metadata": ["name": "kube-apiserver"],
      ]
      for (name, value) in fields { object[name] = value }
      guard type == "application/yaml" else { return Responses.body(200, contentType: type, object.pretty()) }
      do { return Responses.body(200, contentType: type, try YAML.write(object)) } catch {
        throw .internalError(error.message)
      }
    }
    throw .notAcceptable(["text/plain", "application/json;as=\(kind);v=v1beta1;g=\(group)"])
  }
}
