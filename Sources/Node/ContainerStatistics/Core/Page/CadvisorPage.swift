internal import MetricTypes

/// The text of `/metrics/cadvisor`, in pieces. The page of a full node has megabytes, which are never in memory at
/// once. Samples have no timestamps, since they are measured for the scrape.
package struct CadvisorPage: Sequence, IteratorProtocol, Sendable {
  private static let pieceBytes = 64 << 10

  private let snapshot: NodeSnapshot
  private var hasBegun = false
  /// The next series to write are those of this family and this cgroup.
  private var position = (family: 0, cgroup: 0)
  /// A family without series gets no header.
  private var hasHeader = false
  private var piece: [UInt8] = []

  package init(_ snapshot: NodeSnapshot) { self.snapshot = snapshot }

  package mutating func next() -> [UInt8]? {
    guard hasBegun else {
      hasBegun = true
      return machine
    }
    piece = []
    piece.reserveCapacity(Self.pieceBytes + 4096)
    while position.family < CadvisorFamily.all.count {
      let family = CadvisorFamily.all[position.family]
      while position.cgroup < snapshot.cgroups.count {
        guard piece.count < Self.pieceBytes else { return piece }
        write(family, of: snapshot.cgroups[position.cgroup])
        position.cgroup += 1
      }
      (position, hasHeader) = ((position.family + 1, 0), false)
    }
    return piece.isEmpty ? nil : piece
  }

  private var machine: [UInt8] {
    var text = MetricText()
    func gauge(_ name: String, _ labels: String, _ value: Int, _ help: String) {
      text.family(name, .gauge, help)
      text.sample(name, labels, Double(value))
    }
    gauge("container_scrape_error", "", snapshot.cgroups.isEmpty ? 1 : 0, "1 if no cgroup could be read.")
    gauge("machine_scrape_error", "", snapshot.machine == nil ? 1 : 0, "1 if the machine could not be read.")
    guard let machine = snapshot.machine else { return text.bytes }
    let names = [
      ("boot_id", machine.bootID), ("machine_id", machine.machineID), ("system_uuid", machine.systemUUID),
    ]
    let labels = names.map { "\($0)=\"\(MetricText.escaped($1))\"" }.joined(separator: ",")
    gauge("machine_cpu_cores", labels, machine.cores, "Logical CPUs.")
    gauge("machine_memory_bytes", labels, machine.memoryBytes, "Installed memory.")
    gauge("machine_swap_bytes", labels, machine.swapBytes, "Size of the swap space.")
    return text.bytes
  }

  private mutating func write(_ family: CadvisorFamily, of cgroup: NodeSnapshot.Cgroup) {
    switch family.source {
    case .fields(let fields):
      for (field, labels) in fields {
        if let value = cgroup.sample[field] { write(family, cgroup.labels, labels, value) }
      }
    case .devices(let field):
      for counters in cgroup.sample.devices {
        write(family, cgroup.labels, snapshot.deviceNames.label(counters.device), counters[field])
      }
    case .interfaces(let value):
      for interface in cgroup.interfaces {
        write(family, cgroup.labels, ",interface=\"\(MetricText.escaped(interface.name))\"", value(interface))
      }
    case .fileSystems(let value):
      for system in cgroup.fileSystems {
        write(
          family, cgroup.labels, snapshot.deviceNames.label(system.device), UInt64(clamping: value(system)))
      }
    case .startTime:
      if let time = cgroup.startTime { write(family, cgroup.labels, "", UInt64(clamping: time)) }
    case .time: write(family, cgroup.labels, "", UInt64(clamping: snapshot.time))
    }
  }

  private mutating func write(
    _ family: CadvisorFamily, _ labels: CgroupLabels, _ more: String, _ value: UInt64
  ) {
    if !hasHeader { piece += family.header }
    hasHeader = true
    piece += family.name
    piece += labels.bytes
    piece += more.utf8
    piece.append(UInt8(ascii: "}"))
    piece.append(UInt8(ascii: " "))
    if family.isInSeconds {
      write(value / 1_000_000_000, digits: 1)
      piece.append(UInt8(ascii: "."))
      write(value % 1_000_000_000, digits: 9)
    } else {
      write(value, digits: 1)
    }
    piece.append(UInt8(ascii: "\n"))
  }

  /// Pads with zeros to `digits`.
  private mutating func write(_ number: UInt64, digits: Int) {
    if number >= 10 || digits > 1 { write(number / 10, digits: digits - 1) }
    piece.append(UInt8(ascii: "0") + UInt8(number % 10))
  }
}
