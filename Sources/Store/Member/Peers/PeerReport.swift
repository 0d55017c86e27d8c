internal import Bytes
package import MemberHealth

/// The body of a report frame. Its first byte tells the kind, and each kind has its own format.
package enum PeerReport: Hashable, Sendable {
  case hashes(HashReport)
  case lineage(Lineage)
  case delays(DelayReport)
  /// The dialer reads the control lane. Earlier releases would close a connection that has one.
  case controlLaneOffer
  case progress(ProgressReport)
  /// A report that does not decode, perhaps of a later release. It is ignored.
  case unknown([UInt8])

  init(decoding bytes: [UInt8]) {
    let known: PeerReport? =
      switch bytes.first {
      case 1: try? .hashes(HashReport(decoding: bytes))
      case 2: try? .lineage(Lineage(report: bytes))
      case 3: try? .delays(DelayReport(decoding: bytes))
      case 4 where bytes.count == 1: .controlLaneOffer
      case 5: try? .progress(ProgressReport(decoding: bytes))
      default: nil
      }
    self = known ?? .unknown(bytes)
  }

  var encoded: [UInt8] {
    switch self {
    case .hashes(let report): report.encoded
    case .lineage(let lineage): lineage.report
    case .delays(let report): report.encoded
    case .controlLaneOffer: [4]
    case .progress(let report): report.encoded
    case .unknown(let bytes): bytes
    }
  }
}
