internal import KubeClient

/// Watch events that wait to be decoded, of which only each object's last is kept.
///
/// A new pod changes three times within a second, and a standby needs only the result. Leaving out the states between
/// is what a relist does too.
struct HeldFrames: Sendable {
  private static let maxBytes = 4 << 20

  private var frames: [ArraySlice<UInt8>?] = []
  private var positions: [[UInt8]: Int] = [:]
  private var bytes = 0

  var isEmpty: Bool { frames.isEmpty }

  /// Returns false if the frame is not the change of an object, or there is no room. It must then be decoded after
  /// those that are held.
  mutating func hold(_ frame: ArraySlice<UInt8>) -> Bool {
    guard bytes + frame.count <= Self.maxBytes, let uid = ObjectDecoder.uid(changedBy: frame) else {
      return false
    }
    if let earlier = positions.updateValue(frames.count, forKey: uid) { frames[earlier] = nil }
    frames.append(frame)
    bytes += frame.count
    return true
  }

  /// They are in the order of their resource versions.
  mutating func take() -> [ArraySlice<UInt8>] {
    guard !isEmpty else { return [] }
    return exchange(&self, with: HeldFrames()).frames.compactMap { $0 }
  }
}
