import Testing

@testable import Doctor

struct RedactionTests {
  @Test(arguments: [
    "join --token hunter2", "run --anything=hunter2", "run --anything hunter2", "args=[--a=--b=hunter2]",
    "Authorization: Basic hunter2", "the passphrase is my hunter2", "ANY_NAME=my hunter2",
    "accessKey=hunter2",
    "url=https://me:hunter2@host/a", "to s3://me:a/hunter2@host", "to https://host/hooks/hunter2",
    "GET /a?signature=hunter2", "proxy me:hunter2@host:3128", #"Invalid value: "a \" hunter2": too long"#,
    #"in "a": cut at "hunter2"#, "line 3: found 'hunter2'", "body {data: {a: hunter2}}",
    "got abcdef.hunter2abcdefghi", "got eyJhbGciOiJSUzI1NiJ9.e30.hunter2", "got aB/CdE+FGh/hunter2/XYZ",
    "-----BEGIN PRIVATE KEY-----\nMIGHAgEAMBMGByqGSM49\nhunter2=\n-----END PRIVATE KEY-----",
    "cannot use correct hunter2 here", "hunter2", "error=hunter2", "index=hunter2", "10.0.0.1:hunter2",
    ".env[0].value:hunter2: field not declared in schema", "2026-01-31T12:00:00.000Z info node: hunter2",
  ])
  func aCredentialIsRemoved(text: String) {
    let redacted = Redaction().text(text)

    #expect(!redacted.contains("hunter2") && redacted.contains(Redaction.mark))
  }

  @Test(arguments: ["73910482", "1234", "password", "cannot", "!?%", "correct horse battery"])
  func aPasswordNeedNotLookLikeOne(password: String) {
    #expect(Redaction().text("cannot import \(password)") == "cannot import [removed]")
  }

  @Test(arguments: [
    "", "2026-01-31T12:00:00.000Z warning master: leadership transfer failed peer=master-2 term=3",
    "cannot import: https://10.0.0.11:6443, [fd00::1]:80 (10.244.0.0/16) 90 s", "Raft/Leader.swift:12:",
  ])
  func whatIsKnownStays(text: String) {
    #expect(Redaction(known: ["master-2"]).text(text) == text)
  }

  @Test func aFlagKeepsOnlyAnAmountOrABoolean() {
    let words = ["--kubelet-arg=--max-pods=200", "--profiling=false", "--pin=1234", "1234"]

    #expect(words.map(Redaction.argument) == [words[0], words[1], "--pin=[removed]", "[removed]"])
  }
}
