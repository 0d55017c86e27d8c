import Testing

@testable import SimulatedNodes

@Suite("What simple commands do")
struct ShellInterpreterTests {
  private func run(_ script: String) -> (outcome: ShellInterpreter.Outcome, elapsed: Duration) {
    var interpreter = ShellInterpreter(
      variable: { $0 == "INDEX" ? "3" : nil }, fileExists: { $0 == "/there" })
    return (interpreter.run(["/bin/sh", "-c", script]), interpreter.elapsed)
  }

  @Test(
    "given a script that is understood, then it has its exit code",
    arguments: [
      ("", 0), ("exit 42", 42), ("exit 257", 1), ("false; true", 0), ("set -e; false; true", 1),
      ("false && exit 2 || exit 3", 3), ("echo \"a; exit 1\" $(date) >/dev/null 2>&1 # exit 2", 0),
      ("exit $(( INDEX * 2 ))", 6), ("cat /there && cat /missing", 1),
      ("echo x > /f-$INDEX; test -f /f-3", 0),
      ("if [ $(expr ${INDEX} % 2) -ne 0 ]; then\n\texit 1\nelse\n\texit 0\nfi\n", 1),
      ("if false; then exit 1; elif [ ! -e /missing ]\nthen exit 2; else exit 3; fi", 2),
      ("sh -c 'exit 4'; exit $?", 4),
    ])
  func exitCode(script: String, code: Int) {
    #expect(run(script).outcome == .exits(code: code))
  }

  @Test("given sleeps, then their times add up")
  func sleeps() {
    #expect(run("sleep 0.5; sleep 1m && exec sleep 2; sleep 9").elapsed == .seconds(62.5))
  }

  @Test(
    "given a script without an end, then it runs for ever",
    arguments: ["sleep infinity", "sleep 1e300", "while true; do date; done", "tail -f /dev/null"])
  func endless(script: String) {
    #expect(run(script).outcome == .runsForever)
  }

  @Test(
    "given anything else, then its outcome is unknown",
    arguments: [
      "nginx", "a | b", "exit $UNSET", "echo 'open", "if true; then", "fi", "&& true", "sleep nan",
      "sleep -1",
      "exit $(( 1 / 0 ))", "$((", String(repeating: "if ", count: 1000),
      String(repeating: "exec ", count: 1000),
    ])
  func unknown(script: String) {
    #expect(run(script).outcome == .unknown)
  }

  @Test(
    "given an image, then its name decides whether it can be pulled",
    arguments: [
      ("nginx", true), ("Registry.example:5000/a/b_c:V1@sha256:ab", true), ("app:1.404", true), ("", false),
      ("Nginx", false), ("webserver:404", false), ("foo:non-existent", false),
      ("k8s.io/invalid/alpine:3", false),
    ])
  func images(image: String, isPulled: Bool) {
    #expect((ImageName(image).isWellFormed && ImageName(image).exists) == isPulled)
  }

  @Test("given scripts that each start the next one many times, then the interpreter gives up")
  func multiplyingScripts() {
    func script(_ name: String) -> String {
      name.count == 12 ? "true" : String(repeating: "sh -c $\(name)X;", count: 50)
    }
    var interpreter = ShellInterpreter(variable: script, fileExists: { _ in nil })

    let outcome = interpreter.run(["sh", "-c", script("X")])

    #expect(outcome == .unknown)
  }
}
