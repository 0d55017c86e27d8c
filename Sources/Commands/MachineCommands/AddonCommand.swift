import Addons
import ArgumentParser
import CommandSupport
import Host
import KubeObject
import Logging
import MachineState
import StoreConfiguration

struct AddonCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "addon",
    abstract: "Manage the add-ons that come from the masters' /etc/tern/addons.",
    discussion: "Run it as root on a master. To add, change or remove an add-on, do that to its file.",
    subcommands: [List.self, Show.self, Remove.self, Ingress.self, CoreDNS.self])

  struct List: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      abstract: "List the add-ons, with their masters and problems.")

    private struct Row: Encodable {
      var name: String
      var state: String
      var masters: [String]
      var problems: [String]

      var text: String {
        let head = "\(name): \(state)" + (masters.isEmpty ? "" : ", from " + masters.joined(separator: ", "))
        return ([head] + problems).map(\.escapingControlCharacters).joined(separator: "\n  ")
      }
    }

    @Option(name: .shortAndLong, help: ArgumentHelp("Output format.", valueName: "format"))
    var output = OutputFormat.text

    func run() async throws {
      let rows = try await withStore { try await $0.list() }.map { record in
        Row(
          name: record.name, state: record.state, masters: record.masters,
          problems: record.problems.map { $0.text(in: record.name) })
      }
      try output.print(
        ["addons": rows], text: rows.isEmpty ? "No add-ons." : rows.map(\.text).joined(separator: "\n"))
      for problem in AddonPublisher.State.load(MachineLayout()).problems {
        StandardError.print("warning: " + problem.escapingControlCharacters)
      }
    }
  }

  struct Show: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      abstract: "Print the manifest that is in force, with its Secrets.")

    @Argument(help: "The file's path within the folder.")
    var name: String

    func run() async throws {
      StandardOutput.print(
        String(decoding: AddonStore.manifest(of: try await record(named: name)), as: UTF8.self))
    }
  }

  struct Remove: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      abstract: "Remove an add-on whose master or folder is lost, and prune its objects.")

    @Argument(help: "The file's path within the folder.")
    var name: String

    @Flag(help: "Go on although another master may still have the file. If it has, the add-on comes back.")
    var force = false

    func run() async throws {
      let (machine, record) = (try master(), try await record(named: name))
      let file = "\(machine.layout.addonDirectory)/\(name)"
      guard try SmallFile.readIfPresent(file) == nil else { throw CommandFailure("delete \(file) instead") }
      let other = try ClusterSettings.load(machine.layout).controlPlane.map(\.name).first {
        $0 != machine.configuration.name && record.sources[$0] != nil
      }
      if let other, !force {
        throw CommandFailure(
          "delete \(file) on \(other) instead. If that master or its folder is lost, add --force.")
      }
      try await withStore { try await $0.remove(record) }
      StandardOutput.print("The objects of \(name) are being pruned.")
    }
  }

  struct Ingress: AsyncParsableCommand {
    static let configuration = CommandConfiguration(abstract: "Add Traefik, as `tern init --ingress` does.")

    @Flag(help: "Print this release's manifest, to compare it with yours, and change nothing.")
    var print = false

    func run() async throws {
      if print { return StandardOutput.print(String(IngressAddon.manifest.dropLast())) }
      StandardOutput.print(try await IngressAddon.install(on: master()))
    }
  }

  struct CoreDNS: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "coredns", abstract: "Replace Tern's DNS with CoreDNS in pods.")

    @Option(help: ArgumentHelp("Domain of the cluster's names, as the nodes have it.", valueName: "domain"))
    var clusterDomain = "cluster.local"

    func run() async throws {
      guard NameRules.dnsSubdomain(clusterDomain).isEmpty else {
        throw ValidationError(
          "--cluster-domain: expected a domain such as cluster.local, not '\(clusterDomain)'")
      }
      StandardOutput.print(try await CoreDNSAddon.install(on: master(), domain: clusterDomain))
    }
  }

  static func master() throws -> Machine {
    try Machine.load(
      .master,
      logger: Logger(label: "tern.addon", name: "addon", LogConfiguration(level: .warning, format: .text)))
  }

  private static func withStore<Value>(_ body: (AddonStore) async throws -> Value) async throws -> Value {
    do { return try await master().withAPI { try await body(AddonStore($0)) } } catch let status as APIStatus
    {
      throw CommandFailure(status.message)
    }
  }

  private static func record(named name: String) async throws -> AddonRecord {
    guard let record = try await withStore({ try await $0.list() }).first(where: { $0.name == name }) else {
      throw CommandFailure("there is no add-on \(name). `tern addon list` shows their names.")
    }
    return record
  }
}
