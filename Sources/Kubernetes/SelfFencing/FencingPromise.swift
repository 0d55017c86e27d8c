package import KubeObject

/// A node's word that its watchdog resets it unless it reaches a witness, or reads its Node without a fencing request.
///
/// Its text is `ID BOOT_ID SECONDS NAME=ADDRESS...`. A promise never changes: the next one has another ID.
package struct FencingPromise: Equatable, Sendable {
  package struct Witness: Equatable, Sendable {
    package var name: String
    package var address: IPAddress

    package init(name: String, address: IPAddress) { (self.name, self.address) = (name, address) }
  }

  /// In seconds.
  package static let timeouts = 5...600
  /// One node's word is not enough, and each further witness is one more that must be up.
  static let witnessCounts = 2...3

  /// Each ping carries it, since a source address may be translated.
  package let id: UInt64
  package let bootID: String
  /// Of the watchdog, in seconds.
  package let timeout: Int
  package let witnesses: [Witness]

  package init(id: UInt64, bootID: String, timeout: Int, witnesses: [Witness]) {
    self.id = id
    self.bootID = bootID
    self.timeout = timeout
    self.witnesses = witnesses
  }

  package init?(_ text: String) {
    guard text.utf8.count <= 1024 else { return nil }
    let words = text.split(separator: " ")
    guard Self.witnessCounts.contains(words.count - 3), let id = UInt64(words[0]),
      let timeout = Int(words[2]), Self.timeouts.contains(timeout)
    else { return nil }
    let witnesses = words.dropFirst(3).compactMap { word -> Witness? in
      let parts = word.split(separator: "=")
      guard parts.count == 2, let address = IPAddress(parts[1]) else { return nil }
      return Witness(name: String(parts[0]), address: address)
    }
    guard Set(witnesses.map(\.name)).count == words.count - 3 else { return nil }
    self.init(id: id, bootID: String(words[1]), timeout: timeout, witnesses: witnesses)
  }

  package var text: String {
    let list = witnesses.map { "\($0.name)=\($0.address.text)" }.joined(separator: " ")
    return "\(id) \(bootID) \(timeout) \(list)"
  }

  /// The longest that the boot outlasts its last evidence. The timeout can run three times: from the last feeding, from
  /// one that was earned but delayed, and from the death of the process, at which Linux feeds the watchdog. The rest is
  /// for an inexact timer and the reset itself.
  package var silenceNeeded: Duration { .milliseconds(timeout * 3300 + 2000) }
}
