import Testing

@testable import NodeSupervisor

@Suite struct RegistryHostsTests {
  @Test func `mirrors keep their order, and only an HTTP registry gets a server`() throws {
    let hosts = try RegistryHosts(
      mirrors: ["docker.io=https://b.test/hub", "docker.io=http://a.test:5000"],
      httpRegistries: ["10.0.0.1:5000"])

    let lines = hosts.files.mapValues { $0.split(separator: "\n").filter { $0.contains("http") }.dropFirst() }

    #expect(lines["docker.io"] == [#"[host."https://b.test/hub"]"#, #"[host."http://a.test:5000"]"#])
    #expect(
      lines["10.0.0.1:5000"] == [#"server = "http://10.0.0.1:5000""#, #"[host."http://10.0.0.1:5000"]"#])
  }

  @Test(arguments: [
    "docker.io", "docker.io=a.test", "..=https://a.test", "a/b=https://a.test", "a=https://a\"]", "a=http://",
  ])
  func `a malformed mirror is refused`(text: String) {
    #expect(throws: (any Error).self) { try RegistryHosts(mirrors: [text]) }
  }

  @Test(arguments: [
    ("/etc/a:/etc/b", "use_local_image_pull = false", true),
    ("/etc/a:/etc/b", "use_local_image_pull = true", false),
    ("/etc/a:/etc/b", "", false), ("/etc/a", "use_local_image_pull = false", false),
  ])
  func `a containerd whose transfer service gets two directories is told to name one`(
    path: String, setting: String, isTold: Bool
  ) {
    var runtime = InstalledRuntime(name: "containerd", version: "v2.2.1", info: [:])
    let table = "plugins.'io.containerd.cri.v1.images'"

    runtime.read(
      dump: "  [\(table)]\n    \(setting)\n    [\(table).registry]\n      config_path = '\(path)'\n")

    #expect(
      RegistryHosts.problem(with: runtime)?.contains(#"config_path = "/etc/a""#) == (isTold ? true : nil))
  }

  @Test(arguments: [("", true), ("/etc/a:/etc/b", false)])
  func `a containerd that reads no directory is told to`(path: String, isTold: Bool) {
    let runtime = InstalledRuntime(
      name: "containerd", version: "1.7.24", info: ["config": #"{"registry": {"configPath": "\#(path)"}}"#])

    #expect((RegistryHosts.problem(with: runtime)?.contains("config_path") == true) == isTold)
    #expect(runtime.registryDirectory == (isTold ? nil : "/etc/a"))
  }
}
