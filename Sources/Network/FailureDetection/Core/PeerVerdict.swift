/// What a client should do about a server, in the order of what it costs if the verdict is wrong.
///
/// A write that is under way at a dead machine fails whenever it is cut. At a paused machine it fails only because it
/// was cut. So the verdict that costs nothing comes early, and the one that fails requests comes late.
package enum PeerVerdict: Sendable, Hashable, Comparable {
  case use
  /// It is silent, or has only just returned. New connections and requests go elsewhere, and the others wait.
  case avoid
  /// It responds, and has called itself unfit for a second. Requests under way finish, and watches move.
  case drain
  /// It has shown no sign of life for `FailureDetector.Bounds.cut`. Its connections are reset.
  case cut
}
