internal import Bytes
package import KubeObject
package import KubeTypes

/// The logins in a pod's image pull secrets, and the images that each is for.
package struct RegistryKeyring {
  private struct Entry {
    var location: Location
    var credential: RegistryCredential
  }

  /// `HOST[:PORT][/PATH]`.
  private struct Location {
    var text: String
    var labels: [Substring]
    var port: Substring
    var path: Substring

    init(_ text: String) {
      self.text = text
      var host = text.prefix { $0 != "/" }
      path = text[host.endIndex...]
      port = ""
      if let colon = host.lastIndex(of: ":"), host.last != "]" {
        port = host[colon...]
        host = host[..<colon]
      }
      labels = host.split(separator: ".", omittingEmptySubsequences: false)
    }

    func covers(_ image: Location) -> Bool {
      port == image.port && image.path.hasPrefix(path)
        && labels.elementsEqual(image.labels) { matches(Array($1.utf8), pattern: Array($0.utf8)) }
    }
  }

  private var entries: [Entry] = []
  /// What could not be used. None quotes more of a login than its registry's host.
  package private(set) var problems: [String] = []

  package init() {}

  /// Secrets of other types are ignored. Malformed entries are left out, and named in `problems`.
  package mutating func add(_ secret: Secret) {
    let first = entries.count
    switch secret.type {
    case "kubernetes.io/dockerconfigjson":
      add(dockerConfig: Self.parse(secret.data[".dockerconfigjson"]))
    case "kubernetes.io/dockercfg": add(Self.parse(secret.data[".dockercfg"]))
    default: break
    }
    for index in first..<entries.count { entries[index].credential.secretUID = secret.uid }
  }

  /// The logins to try for an image, the most specific first.
  package func credentials(for image: String) -> [RegistryCredential] {
    let repository = Location(Self.repository(of: image))
    var found = entries.filter { $0.location.covers(repository) }
    if found.isEmpty, repository.labels == ["docker", "io"], repository.port.isEmpty {
      found = entries.filter { $0.location.text == "index.docker.io" }
    }
    return found.sorted { $0.location.text > $1.location.text }.map(\.credential)
  }

  private static func parse(_ data: Base64Data?) -> JSONValue? {
    data.flatMap { try? JSONValue.parse($0.bytes) }
  }

  /// As in Go's decoder, the case of a key does not matter, and the last one that is not null counts.
  private static func field(_ name: String, of json: JSONValue?) -> JSONValue? {
    json?.object?.filter { $0.key.lowercased() == name.lowercased() && $0.value != .null }.last?.value
  }

  /// Takes the content of a `config.json`.
  package mutating func add(dockerConfig file: JSONValue?) {
    for key in ["credsStore", "credHelpers"] {
      guard let value = Self.field(key, of: file), value.string != "", value.object?.isEmpty != true else {
        continue
      }
      problems.append("\(key) is not used; remove it, and run `docker login` again")
    }
    add(Self.field("auths", of: file))
  }

  private mutating func reject(_ address: String, because reason: String) {
    // An address may have a password before its host.
    let rest = address.split(separator: "@").last.map { String($0) } ?? ""
    let host = Self.location(ofAddress: rest).text.prefix { !"/?#".contains($0) }
    problems.append(
      "the login for \(String(host.prefix(80)).debugDescription) \(reason); write it again with `docker login`"
    )
  }

  private mutating func add(_ logins: JSONValue?) {
    if let logins, logins.object == nil {
      problems.append("the logins are not a JSON object; write them again with `docker login`")
    }
    for (address, login) in logins?.object?.sorted() ?? [] {
      let fields = ["username", "password", "auth"].compactMap { Self.field($0, of: login) }
      guard login.object != nil, fields.allSatisfy({ $0.string != nil }) else {
        reject(address, because: "is not an object of strings")
        continue
      }
      var credential = RegistryCredential(
        username: Self.field("username", of: login)?.string ?? "",
        password: Self.field("password", of: login)?.string ?? "")
      if let auth = Self.field("auth", of: login)?.string, !auth.isEmpty {
        // Some tools leave out the padding.
        var encoded = auth.utf8.filter { $0 > 0x20 }
        while !encoded.count.isMultiple(of: 4) { encoded.append(UInt8(ascii: "=")) }
        guard let pair = Base64.decode(encoded), let colon = pair.firstIndex(of: UInt8(ascii: ":")) else {
          reject(address, because: "has an auth that is not USER:PASSWORD in base64")
          continue
        }
        credential.username = String(decoding: pair[..<colon], as: UTF8.self)
        credential.password = String(decoding: pair[(colon + 1)...], as: UTF8.self)
      }
      entries.append(Entry(location: Self.location(ofAddress: address), credential: credential))
    }
  }

  /// Docker writes addresses such as `https://index.docker.io/v1/`.
  private static func location(ofAddress address: String) -> Location {
    let scheme = ["https://", "http://"].first(where: address.hasPrefix) ?? ""
    let rest = address.dropFirst(scheme.count)
    let host = rest.prefix { $0 != "/" }
    var path = rest[host.endIndex...]
    if path.hasPrefix("/v1/") || path.hasPrefix("/v2/") { path = path.dropFirst(3) }
    return Location(String(host) + (path == "/" ? "" : path))
  }

  /// The image's full name, without tag and digest.
  package static func repository(of image: String) -> String {
    var parts = image.prefix { $0 != "@" }.split(separator: "/")
    if let last = parts.popLast() { parts.append(last.prefix { $0 != ":" }) }
    let hasHost = parts.count > 1 && (parts[0] == "localhost" || parts[0].contains { $0 == "." || $0 == ":" })
    if !hasHost { parts.insert("docker.io", at: 0) }
    if parts[0] == "index.docker.io" { parts[0] = "docker.io" }
    if parts[0] == "docker.io", parts.count == 2 { parts.insert("library", at: 1) }
    return parts.joined(separator: "/")
  }

  /// Matches one label of a host name against a pattern in which `*` stands for any text.
  private static func matches(_ text: [UInt8], pattern: [UInt8]) -> Bool {
    guard text.count <= 255 else { return false }
    let pieces = pattern.split(separator: UInt8(ascii: "*"), omittingEmptySubsequences: false)
    guard pieces.count > 1 else { return text == pattern }
    guard text.starts(with: pieces[0]) else { return false }
    var rest = text.dropFirst(pieces[0].count)
    for piece in pieces.dropFirst().dropLast() where !piece.isEmpty {
      guard let start = rest.indices.first(where: { rest[$0...].starts(with: piece) }) else { return false }
      rest = rest[(start + piece.count)...]
    }
    return rest.reversed().starts(with: pieces[pieces.count - 1].reversed())
  }
}
