internal import Bytes

/// What one simulation does. The seed selects everything that is not set afterwards.
///
/// Each seed takes only some of the workloads and faults. That keeps a run short, and lets a rare combination happen
/// often within it (Groce et al., "Swarm Testing", 2012).
package struct Scenario: Sendable {
  package let seed: UInt64
  /// The length of the phase with faults and users.
  package var seconds: Int
  package var nodes: Int
  package var workloads: Set<WorkloadKind>
  package var faults: Set<ClusterFault>
  package var maxFaults = Int.max

  package init(seed: UInt64) {
    self.seed = seed
    var random = SplitMix64(seed: seed)
    seconds = random.pick([30, 45, 60, 90])
    nodes = random.number(in: 2...4)
    let optional = WorkloadKind.allCases.filter { ![.api, .csi, .device, .silence].contains($0) }
    workloads = Set(optional.shuffled(using: &random).prefix(random.number(in: 2...4)) + [.api])
    // No other workload has init containers, probes or hooks.
    if random.chance(0.4) { workloads.insert(.pod) }
    faults = Set(ClusterFault.allCases.filter { !$0.needsDriver && random.chance(0.6) })
    if seed % 4 == 1 { workloads.insert(.silence) }
    if seed % 4 == 2 { workloads.insert(.device) }
    guard random.chance(0.2) else { return }
    workloads.insert(.csi)
    faults.formUnion(ClusterFault.allCases.filter { $0.needsDriver && random.chance(0.7) })
  }
}

extension SplitMix64 {
  mutating func number(in range: ClosedRange<Int>) -> Int { range.lowerBound + below(range.count) }

  mutating func pick<Element>(_ elements: [Element]) -> Element { elements[below(elements.count)] }

  mutating func any<Element>(of elements: [Element]) -> Element? { elements.isEmpty ? nil : pick(elements) }

  mutating func duration(seconds range: ClosedRange<Double>) -> Duration {
    .milliseconds(Int((range.lowerBound + unit() * (range.upperBound - range.lowerBound)) * 1000))
  }
}
