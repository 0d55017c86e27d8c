/// A file of a cgroup, and the fields that it holds. The formats are those of the kernel's
/// Documentation/admin-guide/cgroup-v1 and cgroup-v2.rst.
struct CgroupFile: Sendable {
  typealias Field = CgroupSample.Field

  struct Key: Sendable {
    let name: StaticString
    let field: Field
    let factor: UInt64

    init(_ name: StaticString, _ field: Field, times factor: UInt64 = 1) {
      (self.name, self.field, self.factor) = (name, field, factor)
    }
  }

  enum Format: Sendable {
    case number(Field)
    /// A number, or for no limit `max`, -1 or a number near the largest. `finite` is set only if there is a limit.
    case limit(Field, finite: Field? = nil)
    /// Lines of a key and a number.
    case table([Key])
    /// `max 100000`.
    case quotaAndPeriod
    case weight
    case processes
    /// `8:0 Read 512` in v1, and `8:0 rbytes=512 wbytes=0` in v2.
    case devices([(key: StaticString, field: DeviceCounters.Field)])
    /// `some avg10=0.00 avg60=0.00 avg300=0.00 total=12`, and a line that begins with `full`.
    case pressure(waiting: Field, stalled: Field)
  }

  let name: StaticString
  let format: Format
  /// Whether eviction and the resource metrics need it.
  let isBasic: Bool

  init(_ name: StaticString, _ format: Format, isBasic: Bool = false) {
    (self.name, self.format, self.isBasic) = (name, format, isBasic)
  }

  /// What is malformed is left out. A counter wraps around, which Prometheus takes for a reset.
  func parse(_ text: WordScanner.Bytes, into sample: inout CgroupSample) {
    var scanner = WordScanner(text)
    switch format {
    case .number(let field): sample[field] = scanner.number()
    case .limit(let field, let finite):
      let limit = scanner.number().flatMap { $0 < 1 << 62 ? $0 : nil }
      sample[field] = limit ?? 0
      if let finite { sample[finite] = limit }
    case .table(let keys):
      while var line = scanner.line() {
        guard let word = line.word(), let value = line.number() else { continue }
        for key in keys where key.name.equals(word) { sample[key.field] = value &* key.factor }
      }
    case .quotaAndPeriod:
      sample[.cpuQuota] = scanner.number()
      sample[.cpuPeriod] = scanner.number()
    case .weight:
      // This is cAdvisor's inverse of the kubelet's conversion of shares.
      guard let weight = scanner.number(), (1...10_000).contains(weight) else { return }
      sample[.cpuShares] = 2 + (weight - 1) * 262_142 / 9999
    case .processes: Self.parseProcesses(&scanner, into: &sample)
    case .devices(let keys): Self.parseDevices(&scanner, keys, into: &sample.devices)
    case .pressure(let waiting, let stalled):
      while var line = scanner.line() {
        guard let kind = line.word() else { continue }
        while let word = line.word(separator: "="), !("total" as StaticString).equals(word) {}
        let field = ("some" as StaticString).equals(kind) ? waiting : stalled
        sample[field] = line.number(separator: "=").map { $0 &* 1000 }
      }
    }
  }

  private static func parseProcesses(_ scanner: inout WordScanner, into sample: inout CgroupSample) {
    var count: UInt64 = 0
    while let process = scanner.number() {
      count += 1
      // A process of another PID namespace shows as 0.
      if process > 0, sample[.firstProcess] == nil { sample[.firstProcess] = process }
    }
    sample[.processes] = count
  }

  /// It goes by words, because some kernels end no line after a device without counters.
  private static func parseDevices(
    _ scanner: inout WordScanner, _ keys: [(key: StaticString, field: DeviceCounters.Field)],
    into devices: inout [DeviceCounters]
  ) {
    var current: DeviceNumber?
    while let word = scanner.word(separator: "=") {
      var parts = WordScanner(word)
      if let major = parts.number(separator: ":"), let minor = parts.number(separator: ":") {
        current = DeviceNumber(major: major, minor: minor)
      } else if let current, let field = keys.first(where: { $0.key.equals(word) })?.field,
        let value = scanner.number(separator: "=")
      {
        let index = devices.lastIndex { $0.device == current } ?? devices.count
        if index == devices.count { devices.append(DeviceCounters(device: current)) }
        devices[index][field] = value
      }
    }
  }
}
