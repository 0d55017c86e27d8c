import KubeObject

extension AddressElection {
  enum Input: Sendable {
    case tick
    /// The result of a linearizable read or of a swap, with the time at which it was requested.
    case record(AddressRecord, askedAt: Duration)
    case status(BalancerStatus, from: IPAddress)
    /// Another machine has responded to a probe for its own address.
    case neighborResponded
    /// Another machine has announced the floating address, or responded to a probe for it.
    case addressClaimed
    /// The result of `checkPort`, if nothing listens.
    case portRefused
    case servers(isAnyReady: Bool)
    case stop
  }

  enum Output: Equatable, Sendable {
    case read
    /// Name this balancer in the record, if that still has the revision.
    case swap(revision: Int64)
    case send(BalancerStatus, to: IPAddress)
    /// Ask the link who has the floating address.
    case probe(includingNeighbors: Bool)
    /// Try to connect to the floating address.
    case checkPort
    /// Add the address to the interface, or change its lifetime.
    case hold(until: Duration)
    case announce
    /// Reset the connections that the former holder has reported.
    case resetClients
    /// Reset this balancer's connections, and remove the address.
    case release
    /// Remove the address. The connections wait, as if the link were down.
    case suspend
    case report(Event)
    case exit
  }

  enum Event: Equatable, Sendable {
    case holding(Claim)
    /// It still holds the address, now with or without the store's confirmation.
    case continuing(isProvisional: Bool)
    case released(Loss)
    case standingBy(holder: IPAddress)
    /// Another machine has the address, and is not known as a balancer.
    case conflict
  }

  enum Claim: Equatable, Sendable {
    case replacing(IPAddress?, HolderWatch.Verdict)
    /// The record has named this balancer all along.
    case recorded
    case provisional
  }

  enum Loss: Equatable, Sendable {
    case replaced(by: IPAddress?)
    case rival
    case expired
    case stopping
  }
}
