import EtcdGateway
import HTTP2
import NIOCore
import Testing

struct JSONSplitterTests {
  private func objects(in text: String, cut: Int) throws -> [String] {
    var splitter = JSONSplitter(maxBytes: 300)
    var rest = ByteBuffer(string: text)
    var objects: [String] = []
    while rest.readableBytes > 0, var piece = rest.readSlice(length: min(cut, rest.readableBytes)) {
      while let object = try splitter.next(&piece) { objects.append(String(decoding: object, as: UTF8.self)) }
    }
    return objects
  }

  @Test(arguments: [1, 2, 7, 1000])
  func `objects are found wherever the stream is cut`(cut: Int) throws {
    let expected = ["{}", #"{"a":"}\"{","b":[{},[]]}"#, #"{"\\":"\\"}"#]

    #expect(try objects(in: " " + expected.joined(separator: "\r\n\t") + #"{"open":"#, cut: cut) == expected)
  }

  @Test(arguments: [
    ("[]", GRPCStatus.Code.invalidArgument), ("{}}", .invalidArgument),
    (String(repeating: "{", count: JSONSplitter.maxDepth + 1), .invalidArgument),
    ("{" + String(repeating: " ", count: 300), .resourceExhausted),
  ])
  func `what is no object or exceeds a limit is refused`(text: String, code: GRPCStatus.Code) {
    #expect(#expect(throws: GRPCStatus.self) { try objects(in: text, cut: 50) }?.code == code)
  }

  @Test(arguments: [#"{"a":[{},{}]}"#, #"{"a":[0,0,0,0]}"#])
  func `the values of each request are limited`(text: String) throws {
    var splitter = JSONSplitter(maxBytes: 300, maxValues: 4)
    var input = ByteBuffer(string: String(repeating: #"{"a":[0,0,",,{"],"b":1}"#, count: 2) + text)

    for _ in 0..<2 { #expect(try splitter.next(&input) != nil) }
    #expect(throws: GRPCStatus.self) { try splitter.next(&input) }
  }
}
