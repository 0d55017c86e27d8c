internal import BootstrapTokens
internal import Bytes
internal import Host
internal import KubeObject
internal import MasterJoin
internal import PKI

/// The cluster's CAs as the store has them, and how far their rotation has come.
///
/// Invariants: every change raises `generation`. The steps of a rotation follow in order, for the same CAs. Each trusts
/// the CAs that issue in the step before it and after it. A step begins only when all machines have confirmed the one
/// before, so any two machines are at most a step apart, and then trust each other. `CARotation` has an example.
struct CARecord: Sendable, Equatable {
  enum Rotation: Sendable, Equatable {
    /// The bundles have the old CAs and the new ones, whose keys wait here in PEM.
    case trust(nextKeys: [ClusterCA: String])
    /// The new CAs issue. These are the pins of the old ones.
    case issue(oldPins: [ClusterCA: String])
    /// The bundles no longer have the old CAs.
    case finish(oldPins: [ClusterCA: String])

    var name: String { parts.name }
    var cas: [ClusterCA] { ClusterCA.allCases.filter { parts.values[$0] != nil } }

    /// The command that goes on with it.
    var command: String {
      "tern certs rotate "
        + (!cas.contains(.kubernetes) ? "store" : cas.contains(.store) ? "all" : "kubernetes")
    }

    fileprivate var parts: (name: String, values: [ClusterCA: String]) {
      switch self {
      case .trust(let values): ("trust", values)
      case .issue(let values): ("issue", values)
      case .finish(let values): ("finish", values)
      }
    }
  }

  var generation: Int64
  var files: CAFiles
  var rotation: Rotation?

  /// Only the files of the store. It has no `rotation`, which holds the next keys of all CAs.
  var arbitersCopy: CARecord {
    CARecord(
      generation: generation,
      files: CAFiles(contents: files.contents.filter { SharedFiles.belongsToStore($0.key) }))
  }

  /// `crossCertificate` is the new Kubernetes CA as certified by the old one.
  func beginningRotation(to next: [ClusterCA: CertificateAuthority], crossCertificate: Certificate?)
    throws -> CARecord
  {
    precondition(rotation == nil)
    var record = CARecord(
      generation: generation + 1, files: files, rotation: .trust(nextKeys: next.mapValues(\.key.pem)))
    for (ca, new) in next { record.files.setBundle(of: ca, to: files.bundle(of: ca) + [new.certificate]) }
    if let crossCertificate { record.files.contents[CAFiles.crossCertificate] = [crossCertificate].pem }
    try check(next: record)
    return record
  }

  /// Returns the record of the rotation's next step. After the last one it has no rotation.
  func advanced() throws -> CARecord {
    var record = CARecord(generation: generation + 1, files: files)
    switch rotation {
    case .trust(let nextKeys):
      var pins: [ClusterCA: String] = [:]
      for (ca, key) in nextKeys {
        pins[ca] = ClusterInfo.pin(of: try files.issuer(of: ca).certificate)
        record.files.contents[ca.keyFile] = Array(key.utf8)
      }
      record.rotation = .issue(oldPins: pins)
    case .issue(let pins):
      for (ca, pin) in pins {
        record.files.setBundle(of: ca, to: files.bundle(of: ca).filter { ClusterInfo.pin(of: $0) != pin })
      }
      record.rotation = .finish(oldPins: pins)
    case .finish: break
    case nil: return record
    }
    try check(next: record)
    return record
  }

  /// The order of the steps is our own doing. The files come from disks and from the store, so a fault there is an error.
  private func check(next: CARecord) throws {
    precondition(next.generation == generation + 1, "a step of a rotation does not raise the generation")
    switch (rotation, next.rotation) {
    case (nil, .trust), (.finish, nil): break
    case (.trust, .issue), (.issue, .finish):
      precondition(rotation?.cas == next.rotation?.cas, "the CAs of a rotation have changed")
    default: preconditionFailure("a rotation has left out a step")
    }
    for ca in next.rotation?.cas ?? [] {
      guard next.files.bundle(of: ca).has(try files.issuer(of: ca).certificate),
        files.bundle(of: ca).has(try next.files.issuer(of: ca).certificate)
      else {
        throw CommandFailure(
          "the rotation stops here: after its next step, \(ca.bundleFile) would lack a CA that is still in use"
        )
      }
    }
  }

  static func parse(_ bytes: [UInt8]) throws -> CARecord {
    let json = try JSONValue.parse(bytes)
    let failure = CommandFailure("the store's record of the CAs is malformed")
    guard let generation = Int64(json.string(at: "generation")), (1..<1 << 62).contains(generation),
      let files = json["files"]?.object
    else { throw failure }
    var record = CARecord(generation: generation, files: CAFiles())
    for (path, value) in files {
      guard let bytes = value.string.flatMap({ Base64.decode($0.utf8) }) else { throw failure }
      record.files.contents[path] = bytes
    }
    guard let rotation = json["rotation"] else { return record }
    var values: [ClusterCA: String] = [:]
    for ca in ClusterCA.allCases { values[ca] = rotation[ca.rawValue]?.string }
    let steps: [Rotation] = [.trust(nextKeys: values), .issue(oldPins: values), .finish(oldPins: values)]
    record.rotation = steps.first { $0.name == rotation.string(at: "step") }
    guard record.rotation != nil else { throw failure }
    return record
  }

  func encoded() -> [UInt8] {
    var json: JSONValue = ["generation": .string(String(generation)), "files": [:]]
    for (path, bytes) in files.contents.sorted(by: { $0.key < $1.key }) {
      json.set("files", path, to: .string(Base64.encode(bytes)))
    }
    if let (step, values) = rotation?.parts {
      json["rotation"] = ["step": .string(step)]
      for ca in ClusterCA.allCases {
        if let value = values[ca] { json.set("rotation", ca.rawValue, to: .string(value)) }
      }
    }
    return json.encoded()
  }
}
