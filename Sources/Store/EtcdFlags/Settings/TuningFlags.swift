import StoreConfiguration

extension FlagValues {
  /// Tern's defaults apply if neither flag is given. One that stands alone was chosen beside etcd's other default.
  func timing() throws(EtcdFlagError) -> Timing {
    guard text(.heartbeatInterval) != nil || text(.electionTimeout) != nil else { return Timing() }
    let election = integer(.electionTimeout) ?? 1000
    let heartbeat = integer(.heartbeatInterval) ?? min(100, election / 5)
    guard (5...50_000).contains(election) else {
      throw error(.electionTimeout, "is out of range. Choose from 5 to 50000 milliseconds.")
    }
    guard (1...election / 5).contains(heartbeat) else {
      throw error(.heartbeatInterval, "must be from 1 to \(election / 5), a fifth of the election timeout.")
    }
    return Timing(heartbeatInterval: .milliseconds(heartbeat), electionTimeout: .milliseconds(election))
  }

  mutating func limits() -> Limits {
    var limits = Limits()
    if let bytes = clamped(.maxRequestBytes, to: 1024...(64 << 20)) {
      limits.maxRequestBytes = bytes
      limits.logSegmentBytes = max(limits.logSegmentBytes, 2 * bytes)
      limits.deltaBytes = max(limits.deltaBytes, 2 * bytes)
    }
    if let count = clamped(.maxTxnOps, to: 1...65_536) { limits.maxTransactionOperations = count }
    if let count = integer(.maxConcurrentStreams) {
      limits.maxConcurrentStreams = count == 0 ? 1_000_000 : min(count, 1_000_000)
    }
    return limits
  }

  var quotaBytes: Int? {
    let bytes = integer(.quotaBackendBytes) ?? 0
    return bytes < 0 ? nil : bytes == 0 ? 2 << 30 : bytes
  }

  func autoCompaction() throws(EtcdFlagError) -> AutoCompaction? {
    let countsRevisions = try choice(.autoCompactionMode, ["periodic": false, "revision": true]) ?? false
    let text = text(.autoCompactionRetention) ?? "0"
    if countsRevisions {
      guard let count = Int64(text), count >= 0 else {
        throw error(.autoCompactionRetention, "'\(text)' is not a number of revisions.")
      }
      return count == 0 ? nil : .revision(count)
    }
    guard let time = FlagKind.duration(Int(text) == nil ? text : text + "h") else {
      throw error(.autoCompactionRetention, "'\(text)' is not valid. Write a number of hours, or 30m.")
    }
    return time == .zero ? nil : .periodic(max(time, .seconds(1)))
  }

  func logging() throws(EtcdFlagError) -> LogConfiguration {
    let level: LogConfiguration.Level? = try choice(
      .logLevel,
      [
        "debug": .debug, "info": .info, "warn": .warning, "error": .error, "dpanic": .critical,
        "panic": .critical,
        "fatal": .critical,
      ])
    return LogConfiguration(
      level: boolean(.debug) == true ? .debug : level ?? .info,
      format: try choice(.logFormat, ["json": .json, "console": .text]) ?? .json)
  }

  /// There is one output. A file is preferred, because something else is likely to read it.
  mutating func logOutput() -> EtcdSettings.LogOutput {
    let outputs: [EtcdSettings.LogOutput] = list(.logOutputs).map {
      switch $0 {
      case "default", "stderr", "systemd/journal": .standardError
      case "stdout": .standardOutput
      default: .file($0)
      }
    }
    let chosen = outputs.firstIndex { if case .file = $0 { true } else { false } } ?? 0
    if Set(outputs).count > 1 {
      warnings.append("of \(origin(of: .logOutputs)), only \(list(.logOutputs)[chosen]) is written to")
    }
    return outputs.isEmpty ? .standardError : outputs[chosen]
  }

  /// A value that etcd accepts must not stop the member, so the nearest that Tern supports takes its place.
  mutating func clamped(_ flag: Flag, to range: ClosedRange<Int>) -> Int? {
    guard let given = integer(flag) else { return nil }
    let value = min(max(given, range.lowerBound), range.upperBound)
    if value != given { warnings.append("\(origin(of: flag)) is out of range, so \(value) is used") }
    return value
  }
}
