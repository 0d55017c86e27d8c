/// The list format of cpuset(7), such as `0-1,4`.
package enum CPUList {
  /// The most that Linux can be built for.
  private static let maxCPUs = 8192

  /// Returns nil for a malformed list.
  package static func parse(_ text: String) -> Set<Int>? {
    var cpus: Set<Int> = []
    for part in text.split(separator: ",") {
      let ends = part.split(separator: "-", maxSplits: 1, omittingEmptySubsequences: false).map { Int($0) }
      guard let low = ends[0], let high = ends[ends.count - 1], low <= high, high < maxCPUs else {
        return nil
      }
      cpus.formUnion(low...high)
    }
    return cpus
  }

  package static func text(_ cpus: Set<Int>) -> String {
    let sorted = cpus.sorted()
    let (starts, ends) = (sorted.filter { !cpus.contains($0 - 1) }, sorted.filter { !cpus.contains($0 + 1) })
    return zip(starts, ends).map { $0 == $1 ? "\($0)" : "\($0)-\($1)" }.joined(separator: ",")
  }
}
