import KubeObject
import Testing

@testable import ContainerRuntime

@Suite struct LogTests {
  @Test func `an excerpt joins partial lines and skips what is no record`() {
    let log = "T stdout P a b\nT stdout F  c\nnonsense\nT stderr F \nT stderr P end\n"
    #expect(LogExcerpt.text(of: Array(log.utf8)[...]) == "a b c\n\nend")
  }

  @Test func `an excerpt has at most 80 lines and 2 KiB`() throws {
    let scratch = try Scratch(files: [
      "many": String(repeating: "T stdout F x\n", count: 10_000),
      "long": String(repeating: "T stdout F " + String(repeating: "é", count: 8000) + "\n", count: 9),
    ])

    #expect(LogExcerpt.read(scratch.path + "/many") == String(repeating: "x\n", count: 80))
    #expect(LogExcerpt.read(scratch.path + "/long") == String(repeating: "é", count: 1023) + "\n")
    #expect(scratch.text("missing") == nil && LogExcerpt.read(scratch.path + "/missing") == "")
  }

  @Test func `rotation keeps the newest files, and can be undone`() throws {
    let scratch = try Scratch(files: [
      "0.log": "12345", "0.log.19600101-000000": "", "0.log.19610101-000000": "", "1.log": "1",
    ])
    var settings = ContainerRuntime.Settings()
    (settings.containerLogMaxBytes, settings.containerLogMaxFiles) = (5, 3)
    let logs = LogFiles(settings)
    let (path, time) = (scratch.path + "/0.log", Timestamp(seconds: 61))

    #expect(try logs.rotate(scratch.path + "/1.log", at: time) == .notNeeded)
    #expect(try logs.rotate(path, at: time) == .moved(to: path + ".19700101-000101"))
    #expect(scratch.names(in: "") == ["0.log.19610101-000000", "0.log.19700101-000101", "1.log"])
    #expect(try logs.rotate(path, at: time) == .missing)
    logs.undoRotation(path, movedTo: path + ".19700101-000101")
    #expect(scratch.text("0.log") == "12345")
  }
}
