import Glibc
package import Host
package import StoreConfiguration

extension ServerProcess {
  /// Throws if another process listens on one of the addresses. A member must not start then: with an empty
  /// data directory it could join the other process's cluster.
  package func checkAreFree(_ addresses: [Address]) throws(CommandFailure) {
    for address in addresses {
      var isInUse: Bool { ListeningPorts.isInUse(host: address.host, port: address.port) }
      // A server that has just exited releases its directory before its sockets.
      for _ in 0..<10 where isInUse { usleep(50_000) }
      guard isInUse else { continue }
      throw CommandFailure(
        "\(name) cannot listen on \(address): the address is already in use. If another cluster runs there, "
          + "stop it with \(ProgramName.quoting("down")) and its --data-dir; otherwise choose other ports in cluster.conf."
      )
    }
  }
}
