import Bytes
import HTTP2
import NIOCore
import Synchronization

/// One `ServerReflectionInfo` stream. Versions v1 and v1alpha of `reflection.proto` have the same messages.
final class ReflectionCall: EndableStream {
  /// A response is up to a thousand times as large as its request, so flow control alone is no bound.
  private static let maxBufferedBytes = 4 << 20
  /// Reflection needs no credentials, and one connection alone may open thousands of streams.
  static let maxStreams = 64

  private let context: ServiceContext
  private let counters: MethodCounters
  private var call: (any ServerCall)?
  private var openID: UInt64 = 0
  private var isCounted = false

  init(_ incoming: IncomingCall) {
    call = incoming.call
    context = incoming.context
    counters = incoming.counters
    openID = context.streams.enter(self, on: incoming.call.eventLoop)
  }

  func received(_ message: ByteBuffer) {
    guard let call else { return }
    do throws(GRPCStatus) {
      if !isCounted {
        isCounted = true
        guard context.reflectionStreams.add(1, ordering: .relaxed).newValue <= Self.maxStreams else {
          throw EtcdError.tooManyRequests
        }
      }
      guard call.bufferedBytes < Self.maxBufferedBytes else { throw EtcdError.tooManyRequests }
      call.send(ByteBuffer(bytes: try Self.response(to: message)))
    } catch {
      end(error)
    }
  }

  func receivedEnd() { end(.ok) }
  func writable() {}
  func cancelled() { end(GRPCStatus(.cancelled)) }

  func end(_ status: GRPCStatus) {
    guard let call = call.take() else { return }
    if isCounted { context.reflectionStreams.subtract(1, ordering: .relaxed) }
    context.streams.leave(openID)
    counters.count(status.code)
    call.finish(status)
  }

  static func response(to request: ByteBuffer) throws(GRPCStatus) -> [UInt8] {
    var host: [UInt8] = []
    var question: (number: Int, name: String)?
    try decode(request) { (reader) throws(WireError) in
      while let field = try reader.field() {
        switch (field.number, field.type) {
        case (1, 2): host = try reader.bytes()
        case (3...7, 2): question = (Int(field.number), String(decoding: try reader.bytes(), as: UTF8.self))
        default: try reader.skip(field)
        }
      }
    }
    guard let question else { throw GRPCStatus(.invalidArgument, "the reflection request asks for nothing") }
    return field(1, host) + field(2, Array(buffer: request)) + answer(question.number, question.name)
  }

  /// Returns the field of `ServerReflectionResponse` that answers the request's field `number`.
  private static func answer(_ number: Int, _ name: String) -> [UInt8] {
    let descriptors = APIDescriptors.shared
    switch number {
    case 3, 4:  // file_by_filename, file_containing_symbol
      let fileName = number == 3 ? name : descriptors.fileName(containing: name)
      let files = fileName.map(descriptors.closure(ofFile:)) ?? []
      if !files.isEmpty { return field(4, files.flatMap { field(1, $0) }) }
    case 6:  // all_extension_numbers_of_type; the API has no extensions.
      if descriptors.fileName(containing: name) != nil { return field(5, field(1, Array(name.utf8))) }
    case 7:  // list_services
      return field(6, descriptors.services.flatMap { field(1, field(1, Array($0.utf8))) })
    default: break
    }
    return field(7, [0x08, UInt8(GRPCStatus.Code.notFound.rawValue)] + field(2, Array("not found".utf8)))
  }

  private static func field(_ number: UInt8, _ content: [UInt8]) -> [UInt8] {
    Array(
      buffer: WireWriter.buffer(size: WireSize.message(content.count)) { writer in
        writer.message(number << 3 | 2, size: content.count)
        writer.raw(content)
      })
  }
}
