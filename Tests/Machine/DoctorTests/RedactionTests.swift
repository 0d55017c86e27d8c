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
    "cannot use correct hunter2 here",
  ])
  func aCredentialIsRemoved(text: String) {
    let redacted = Redaction(values: ["correct", "correct hunter2"]).text(text)

    #expect(!redacted.contains("hunter2") && redacted.contains(Redaction.mark))
  }

  @Test(arguments: [
    "", "2026-01-31T12:00:00.000Z info master: became leader term=3 member=8e9e05c52164694d",
    "the node's pod default/web-7d4b9c8f6d-x2x7k is in ContainerCreating",
    "cannot reach https://10.0.0.11:6443 or read /var/lib/tern/cluster.json",
    "node: --kubelet-arg=--max-pods=200 --profiling=false",
  ])
  func anOrdinaryLineStays(text: String) {
    #expect(Redaction(values: ["", "info"]).text(text) == text)
  }

  @Test func aLongLineIsCutBetweenWords() {
    let start = String(repeating: "a ", count: 992)

    #expect(Redaction().text(start + "abcdef.0123456789abcdef") == start + Redaction.mark)
  }
}
