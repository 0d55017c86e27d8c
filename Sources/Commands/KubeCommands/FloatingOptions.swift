import ArgumentParser
import EtcdClient
import FailureDetection
import FloatingAddress
import Host
import KubeObject
import Logging
import StoreConfiguration
import TLS

/// The flags of `tern balance` for an address that moves between the masters.
struct FloatingOptions: ParsableArguments {
  @Flag(
    help: """
      Share the address of --listen with the other masters' balancers. It must be an unused IP address of their \
      subnet. Needs CAP_NET_ADMIN and CAP_NET_RAW, and UDP between the masters on the port of --listen.
      """)
  var floating = false

  @Option(
    help: ArgumentHelp("Interface for the address. (default: the one whose subnet has it)", valueName: "name")
  )
  var interface: String?

  @Option(
    help: ArgumentHelp(
      "UDP port on which the balancers talk to each other. Defaults to the port of --listen.",
      valueName: "port"))
  var electionPort: UInt16?

  @Option(
    help: ArgumentHelp(
      "Comma-separated list of the client URLs of the store, which records the holder.", valueName: "urls"))
  var etcdServers: String?

  @Option(help: ArgumentHelp("CA bundle that verifies the store.", valueName: "file"), completion: .file())
  var etcdCafile: String?

  @Option(help: ArgumentHelp("Client certificate for the store.", valueName: "file"), completion: .file())
  var etcdCertfile: String?

  @Option(help: ArgumentHelp("Private key of --etcd-certfile.", valueName: "file"), completion: .file())
  var etcdKeyfile: String?

  func validate() throws {
    guard
      floating || [interface, etcdServers, etcdCafile, etcdCertfile, etcdKeyfile].allSatisfy({ $0 == nil })
    else { throw ValidationError("--interface and the --etcd flags need --floating") }
    guard electionPort == nil || (floating && electionPort != 0) else {
      throw ValidationError("--election-port needs --floating, and a port above 0")
    }
    guard !floating || etcdServers != nil else { throw ValidationError("--floating needs --etcd-servers") }
    guard (etcdCertfile == nil) == (etcdKeyfile == nil) else {
      throw ValidationError("--etcd-certfile and --etcd-keyfile must be given together")
    }
  }

  /// Returns nil without --floating.
  func prepare(_ listen: Address, bounds: FailureDetector.Bounds, logger: Logger) throws
    -> (options: FloatingAddress.Options, link: FloatingLink)?
  {
    guard floating, let etcdServers else { return nil }
    guard let address = IPAddress(listen.host)?.unmapped, address.isGlobalUnicast, listen.port > 0 else {
      throw ValidationError(
        "--floating needs an IP address of the masters' subnet and a port in --listen, not '\(listen)'")
    }
    var store: StoreAccess
    do { store = StoreAccess(endpoints: try Endpoint.list(parsing: etcdServers)) } catch {
      throw ValidationError("--etcd-servers: \(error)")
    }
    let files = TLSFiles(certificate: etcdCertfile, key: etcdKeyfile, ca: etcdCafile)
    do { store.tls = files == TLSFiles() ? nil : try ClientTLS(.init(files: files), logger: logger) } catch {
      throw CommandFailure("cannot load the store's certificates: \(error)", status: .configuration)
    }
    return (
      FloatingAddress.Options(
        port: listen.port, electionPort: electionPort.map(Int.init), store: store, bounds: bounds),
      try FloatingLink(address, interface: interface)
    )
  }
}
