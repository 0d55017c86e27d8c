import NIOCore

@testable import HTTP2

extension FuzzTarget {
  /// Length-prefixed messages cut anywhere, and the text forms of gRPC's fields.
  static let grpc = FuzzTarget(name: "grpc", maxBytes: 4096) { bytes in
    var script = Script(bytes)
    let cut = [1, 3, 5, 64][Int(script.byte() & 3)]
    let stream = script.all()
    let whole = read(stream, cut: .max)
    let cutUp = read(stream, cut: cut)
    try checkEqual(cutUp.messages, whole.messages, "messages depend on how the stream was cut")
    try checkEqual(cutUp.failure, whole.failure, "the failure depends on how the stream was cut")
    try check(whole.failure != nil || whole.bytes == stream.count, "bytes that are in no message")
    try checkTexts(String(decoding: stream, as: UTF8.self))
  } seeds: {
    [
      ("messages", [1, 0, 0, 0, 0, 2, 7, 8, 0, 0, 0, 0, 0, 0, 0, 0, 0, 9, 1]),
      ("compressed", [0, 1, 0, 0, 0, 1, 5]), ("too-large", [0, 0, 1, 0, 0, 0]),
      ("timeout", [0] + Array("99999999H".utf8)), ("status", [0] + Array("100%25 %e2%82%ac%zz%".utf8)),
    ]
  }

  /// A compressed message: it is refused, or it stays within the limit.
  static let grpcGzip = FuzzTarget(name: "grpc-gzip", maxBytes: 1024) { bytes in
    var inflater = MessageInflater(maxMessageBytes: 8192, bytesPerSecond: 1 << 20, now: .distantPast)
    let message = try? inflater.inflate(ByteBuffer(bytes: bytes), encoding: "gzip", now: .distantPast)
    try check(message?.readableBytes ?? 0 <= 8192, "a message beyond the limit")
  } seeds: {
    let empty: [UInt8] = [0x1F, 0x8B, 8, 0, 0, 0, 0, 0, 0, 3, 3, 0, 0, 0, 0, 0, 0, 0, 0, 0]
    return [("empty", empty), ("two-members", empty + empty)]
  }
}

private func read(
  _ stream: [UInt8], cut: Int
) -> (messages: [[UInt8]], failure: MessageReader.Failure?, bytes: Int) {
  var reader = MessageReader(maxMessageBytes: 1 << 16)
  var messages: [[UInt8]] = []
  var rest = stream[...]
  while !rest.isEmpty {
    reader.append(ByteBuffer(bytes: rest.prefix(cut)))
    rest = rest.dropFirst(cut)
    do throws(MessageReader.Failure) {
      while let message = try reader.next() { messages.append(Array(message.readableBytesView)) }
    } catch {
      return (messages, error, 0)
    }
  }
  return (messages, nil, messages.reduce(reader.partialBytes) { $0 + $1.count + 5 })
}

private func checkTexts(_ text: String) throws {
  if case .success(let timeout) = GRPCTimeout.parse(text) {
    let written = GRPCTimeout.format(timeout)
    guard case .success(let again) = GRPCTimeout.parse(written) else {
      throw Broken(description: "\(written) is no timeout")
    }
    // Eight digits of a coarser unit are rounded up; the longest stays what it is.
    try check(again >= timeout || timeout > .hours(99_999_999), "\(text) became \(written)")
  }
  _ = StatusMessage.decode(text)
  let encoded = StatusMessage.encode(text)
  try check(encoded.utf8.allSatisfy { (0x20...0x7e).contains($0) }, "\(encoded) is no field's value")
  try checkEqual(StatusMessage.decode(encoded), text, "a status message on its way")
}
