internal import Host
internal import KubeClient
internal import KubeObject
internal import MachineState

extension MasterCertificates {
  /// Runs `body` with the lock, on a thread that may wait for it.
  static func with<Value: Sendable>(
    _ machine: Machine, as user: ServiceUser, _ body: @escaping @Sendable (MasterCertificates) throws -> Value
  ) async throws -> Value {
    try await BlockingThread.run {
      let settings = try user.accessingFiles { try ClusterSettings.load(machine.layout) }
      let master = try MasterCertificates(
        machine, settings: settings, user: user, now: Timestamp.now().seconds)
      return try master.locked { try body(master) }
    }
  }

  /// Also returns the generation of the last record that was applied, and that with which the master got its keys.
  /// Each is 0 if there is none.
  static func readCAs(_ layout: MachineLayout) throws -> (files: CAFiles, applied: Int64, inherited: Int64) {
    let directory = layout.stateDirectory + "/"
    func generation(in file: String) throws -> Int64 {
      let text = String(decoding: try SmallFile.readIfPresent(directory + file) ?? [], as: UTF8.self)
      return min(max(Int64(text) ?? 0, 0), 1 << 61)
    }
    let applied = try generation(in: SharedKeys.generationFile)
    var files = CAFiles()
    for path in CAFiles.paths { files.contents[path] = try SmallFile.readIfPresent(directory + path) }
    return (files, applied, try generation(in: SharedKeys.inheritedGenerationFile))
  }

  /// Writes the record's files, and issues certificates from its CAs. Call it within `locked`. It does nothing if
  /// another process has applied a record since `applied` was read.
  func apply(_ record: CARecord, after applied: Int64) throws {
    let present = try user.accessingFiles { try Self.readCAs(machine.layout) }
    guard present.applied == applied else { return }
    var wanted = record.files
    if let both = wanted.revocations(adding: present.files) { wanted.contents[CAFiles.revocations] = both }
    let bridge = wanted.bridging(from: present.files)
    for files in bridge == wanted ? [wanted] : [bridge, wanted] {
      // The API server issues from a new key as soon as it is there, so the keys come last.
      let keys = ClusterCA.allCases.map(\.keyFile)
      for path in CAFiles.paths.filter({ !keys.contains($0) }) + keys {
        try write(files.contents[path], to: path)
      }
      _ = try ensure()
    }
    try write(Array(String(record.generation).utf8), to: SharedKeys.generationFile)
  }

  private func write(_ bytes: [UInt8]?, to path: String) throws {
    let file = machine.layout.stateDirectory + "/" + path
    try user.accessingFiles {
      guard let bytes, try SmallFile.readIfPresent(file) != bytes else { return }
      try SmallFile.replace(file, with: bytes, mode: path.hasSuffix(".key") ? 0o600 : 0o644)
    }
  }
}
