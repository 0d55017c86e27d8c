internal import KubeObject

/// Turns the SPDY frames of a `v4.channel.k8s.io` server into messages for a WebSocket client.
///
/// The server's streams are independent, so its Status may overtake the last output. It is held until the end,
/// because clients stop reading when they have it.
struct OutputTranslator {
  struct Output: Equatable {
    /// Each begins with its channel.
    var messages: [[UInt8]] = []
    /// The last of the server's pings, which wants an echo.
    var ping: UInt32?
  }

  private static let maxStatusBytes = 64 << 10

  private var decoder = SPDYDecoder()
  private var unaccepted: Set<UInt32>
  /// The streams on which the server may still send.
  private var open: [UInt32: StreamChannel] = [:]
  private var status: [UInt8] = []

  init(streams: [StreamChannel: UInt32]) {
    unaccepted = Set(streams.values)
    for (channel, stream) in streams where !channel.isInput { open[stream] = channel }
  }

  /// Whether the server has accepted all streams. Until then, it may drop input.
  var isReady: Bool { unaccepted.isEmpty }
  var isFinished: Bool { open.isEmpty }

  mutating func translate(_ bytes: [UInt8]) throws(SPDYError) -> Output {
    var output = Output()
    for frame in try decoder.decode(bytes) {
      switch frame {
      case .reply(let stream, let isFinal):
        unaccepted.remove(stream)
        if isFinal { open[stream] = nil }
      case .data(let stream, let bytes, let isFinal):
        guard let channel = open[stream] else { continue }
        if channel == .error {
          status += bytes.prefix(Self.maxStatusBytes - status.count)
        } else if !bytes.isEmpty {
          output.messages.append([channel.rawValue] + bytes)
        }
        if isFinal { open[stream] = nil }
      case .reset(let stream):
        // A stream that is refused leaves the server waiting for it, so the session cannot begin.
        if unaccepted.contains(stream) { open = [:] } else { open[stream] = nil }
      case .ping(let id):
        if id.isMultiple(of: 2) { output.ping = id }
      case .goAway:
        open = [:]
      }
    }
    return output
  }

  /// The last message: the server's Status. Without one it reports a failure, since clients take silence for success.
  var statusMessage: [UInt8] {
    let isWhole = (try? JSONValue.parse(status))?.object != nil
    let lost = APIStatus.internalError("the connection to the container ended before its exit status arrived")
    return [StreamChannel.error.rawValue] + (isWhole ? status : Array(lost.json.text.utf8))
  }
}
