import KubeClient
import KubeObject
import KubeSchema
import NIOCore
import Synchronization

/// The two ways in which an informer gets all pods. Neither decodes nor decompresses them, which would cost more
/// than the server takes to send them.
enum PodLists {
  /// Keeps only the two ends of the list.
  static func list(_ path: String, _ client: KubeClient, _ encoding: LoadEncoding) async throws(APIStatus) {
    let response = try await client.stream(path, query: [("resourceVersion", "0")], accept: encoding.accept)
    let isCompressed = response.header("content-encoding") == "gzip"
    guard isCompressed == (client.headers["accept-encoding"] != nil) else {
      throw .internalError("the list was not compressed; servers compress only long ones, so raise --objects")
    }
    let (start, end) = ends(encoding, isCompressed: isCompressed)
    let ends = Mutex<(first: [UInt8], last: [UInt8])>(([], []))
    try await response.forEach { bytes in
      ends.withLock { ends in
        let view = bytes.readableBytesView
        ends.first += view[..<min(view.startIndex + start.count - ends.first.count, view.endIndex)]
        ends.last += view[max(view.endIndex - end.count, view.startIndex)...]
        ends.last.removeFirst(max(ends.last.count - end.count, 0))
      }
    }
    guard ends.withLock({ $0 == (start, end) }) else {
      throw .internalError("the response is not a whole PodList")
    }
  }

  private static func ends(_ encoding: LoadEncoding, isCompressed: Bool) -> (start: [UInt8], end: [UInt8]) {
    if isCompressed { return ([0x1F, 0x8B], []) }
    if encoding == .json { return (Array(#"{"kind":"PodList","#.utf8), Array("]}\n".utf8)) }
    let envelope = Protobuf.envelope(around: 0, kind: .core("PodList"))
    // The head ends with the list's length.
    return (envelope.head.dropLast(), envelope.end)
  }

  /// Reads a watch with initial events (KEP-3157) up to its first bookmark, which follows the last of them.
  static func watchList(_ path: String, _ client: KubeClient, _ encoding: LoadEncoding)
    async throws(APIStatus)
  {
    let query = [
      ("watch", "true"), ("sendInitialEvents", "true"), ("allowWatchBookmarks", "true"),
      ("resourceVersionMatch", "NotOlderThan"), ("resourceVersion", "0"),
    ]
    let response = try await client.stream(path, query: query, accept: encoding.accept)
    let bookmark = Array((encoding == .json ? #"{"type":"BOOKMARK""# : "\n\u{8}BOOKMARK").utf8)
    var frames = WatchFrames(isProtobuf: encoding == .protobuf)
    while let bytes = try await response.next() {
      frames.add(bytes)
      while let frame = try frames.next() {
        if frame.starts(with: bookmark) { return }
      }
    }
    throw .internalError("the watch ended before its initial events did")
  }
}
