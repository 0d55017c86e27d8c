import Testing

@testable import KubeObject

struct FieldsTextTests {
  private func isPlain(_ bytes: [UInt8]) -> Bool { bytes.withUnsafeBufferPointer(FieldsText.isPlain) }

  private static let usual = #"{"f:a":{".":{},"k:{\"name\":\"x\"}":{"f:b":{}}},"f:c":{}}"#

  @Test(arguments: ["{}", #"{"f:a":{}}"#, usual])
  func theUsualFormIsPlain(text: String) { #expect(isPlain(Array(text.utf8))) }

  @Test(arguments: [
    "", "{ }", "{}{}", "{}}", "null", #"{"a":1}"#, #"{"a":{},}"#, #"{"\n":{}}"#, #"{"é":{}}"#,
  ])
  func otherTextsAreNot(text: String) { #expect(!isPlain(Array(text.utf8))) }

  @Test func noChangeOfOneByteGivesPlainTextThatIsInvalid() {
    let bytes = Array(Self.usual.utf8)
    for index in bytes.indices {
      for replacement in ["", "{", "}", ",", ":", "\"", "\\", "\n"] {
        var changed = bytes
        changed.replaceSubrange(index...index, with: replacement.utf8)
        #expect(!isPlain(changed) || (try? JSONTape(changed)) != nil)
      }
    }
  }
}
