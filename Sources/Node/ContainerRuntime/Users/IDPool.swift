/// The user and group IDs of the node that pods with a user namespace may get (KEP-127).
struct IDPool: Sendable {
  /// The highest ID, 2^32 - 1, stands for none.
  private static let end = Int(UInt32.max)

  private let range: Range<Int>
  /// The subordinate IDs of the machine's other users, whose containers must not share any with a pod.
  private let foreign: [Range<Int>]
  private let idsPerPod: Int

  /// The pool is the entry for `kubelet` in the two files, subuid(5) and subgid(5). Without one, it is all IDs
  /// from `idsPerPod` on.
  init(subuid: String, subgid: String, idsPerPod: Int) throws(RuntimeFailure) {
    let (users, groups) = (try Self.entries(subuid), try Self.entries(subgid))
    let (own, ownGroups) = (users.filter(\.isOwn).map(\.range), groups.filter(\.isOwn).map(\.range))
    guard own == ownGroups, own.count <= 1, own.first?.lowerBound ?? 65536 >= 65536 else {
      throw RuntimeFailure(
        "/etc/subuid and /etc/subgid must have the same single entry for kubelet, starting at 65536 or above")
    }
    range = own.first ?? idsPerPod..<Self.end
    foreign = (users + groups).filter { !$0.isOwn }.map(\.range)
    self.idsPerPod = idsPerPod
  }

  /// The first range from the `slot`th on, and then from the start, that overlaps none that is taken. Those may have
  /// another size, from earlier settings.
  func firstFree(besides taken: [Range<Int>], from slot: Int) throws(RuntimeFailure) -> Range<Int> {
    let others = (taken + foreign).sorted { $0.lowerBound < $1.lowerBound }
    for offset in [slot % max(range.count / idsPerPod, 1) * idsPerPod, 0] {
      var start = range.lowerBound + offset
      for other in others where other.overlaps(start..<start + idsPerPod) {
        start += (other.upperBound - start + idsPerPod - 1) / idsPerPod * idsPerPod
      }
      if start + idsPerPod <= range.upperBound { return start..<start + idsPerPod }
    }
    throw RuntimeFailure(
      "no range of \(idsPerPod) IDs is free for a user namespace; enlarge the entry for kubelet in /etc/subuid "
        + "and /etc/subgid, or lower userNamespaces.idsPerPod")
  }

  private static func entries(_ text: String) throws(RuntimeFailure) -> [(isOwn: Bool, range: Range<Int>)] {
    var entries: [(isOwn: Bool, range: Range<Int>)] = []
    for line in text.split(separator: "\n") {
      let fields = line.split(separator: ":", omittingEmptySubsequences: false)
      let isOwn = fields[0] == "kubelet"
      if fields.count == 3, let first = UInt32(fields[1]), let count = UInt32(fields[2]) {
        entries.append((isOwn, Int(first)..<min(Int(first) + Int(count), end)))
      } else if isOwn {
        throw RuntimeFailure("the entry for kubelet in /etc/subuid or /etc/subgid is not NAME:FIRST:COUNT")
      }
    }
    return entries
  }
}
