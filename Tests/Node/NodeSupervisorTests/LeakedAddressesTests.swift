import Glibc
import Host
import Testing

@testable import NodeSupervisor

@Suite struct LeakedAddressesTests {
  @Test(arguments: [
    ([], ["10.0.0.2", "10.0.0.3", "10.0.0.4", "fd00::4"]), (["vetha"], ["10.0.0.3", "10.0.0.4", "fd00::4"]),
    (["cni0"], []),
  ])
  func `only without the bridge are addresses freed, and none whose pod has a link`(
    links: [String], freed: [String]
  ) throws {
    let directory = "/tmp/tern-reservations-\(UInt64.random(in: 0 ... .max))"
    let files = [
      "10.0.0.2": "a\r\neth0", "10.0.0.3": "", "10.0.0.4": "forgotten\r\neth0",
      "fd00::4": "forgotten\r\neth0",
      "last_reserved_ip.0": "10.0.0.4", "lock": "",
      "tern-a-eth0": #"{"result": {"interfaces": [{"name": "cni0"}, {"name": "vetha"}]}}"#,
    ]
    try Directories.create(directory)
    defer {
      for name in files.keys { unlink("\(directory)/\(name)") }
      rmdir(directory)
    }
    for (name, text) in files { try SmallFile.replace("\(directory)/\(name)", with: Array(text.utf8)) }

    let result = LeakedAddresses.free(in: directory, results: directory) { links.contains($0) }

    #expect(result == freed)
    #expect(Set(try Directories.names(in: directory)) == Set(files.keys).subtracting(freed))
  }
}
