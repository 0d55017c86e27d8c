internal import AddressAnnouncement
internal import KubeObject
internal import RawPackets

/// Announces the addresses that the host holds, and listens for other machines that announce them.
struct Announcer: Sendable {
  private var holdings: [IPAddress: Announcement] = [:]
  private var sockets: [AnnouncementSocket.Binding: AnnouncementSocket] = [:]
  private var contested: Set<IPAddress> = []

  /// Returns the problems.
  mutating func carryOut(_ plan: NetworkPlan) -> [String] {
    // What the former holder of a new address has sent until now is no conflict.
    receive()
    holdings = Dictionary(plan.holdings.map { ($0.address, $0) }) { first, _ in first }
    let bindings = Set(plan.holdings.map(\.binding))
    sockets = sockets.filter { bindings.contains($0.key) }
    var problems: Set<String> = []
    for holding in plan.holdings where sockets[holding.binding] == nil {
      do { sockets[holding.binding] = try AnnouncementSocket(for: holding) } catch {
        problems.insert("\(error)")
      }
    }
    for announcement in plan.announcements {
      do { try sockets[announcement.binding]?.send(announcement) } catch { problems.insert("\(error)") }
    }
    return problems.sorted()
  }

  /// Returns the held addresses that another machine has announced since the last call.
  mutating func takeContested() -> [IPAddress] {
    receive()
    return exchange(&contested, with: []).filter { holdings[$0] != nil }.sorted()
  }

  private mutating func receive() {
    for heard in sockets.values.flatMap({ $0.receive() }) {
      guard let own = holdings[heard.address], own.linkIndex == heard.linkIndex, own != heard else {
        continue
      }
      contested.insert(heard.address)
    }
  }
}
