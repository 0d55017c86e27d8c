import ArgumentParser
import CommandSupport
import Logging
import MachineMembership
import MachineState
import StoreAdministration
import StoreCommands
import StoreConfiguration

/// `tern member` of the executable that also knows machines.
struct MachineMemberCommand: AsyncParsableCommand {
  static let configuration = StoreCommand.memberConfiguration(remove: Remove.self)

  struct Remove: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "remove", abstract: "Remove a member for good.",
      discussion: """
        On a master of `tern init`, it removes the whole master: also its Node and its entry in the settings. If it \
        is interrupted, run it again.
        """)

    @OptionGroup var arguments: MemberRemovalArguments

    func run() async throws {
      guard arguments.meansThisMachine else { return try await arguments.run() }
      let logger = Logger(
        label: "tern.member", name: "member", LogConfiguration(level: .error, format: .text))
      try await arguments.run { administration, nameOrID in
        // Only a machine with a member has come this far. An arbiter can do it too.
        let machine = try Machine.load(logger: logger)
        let masters = try await machine.withStore { try await SettingsStore($0).read() }?.masters ?? []
        return try await administration.remove(nameOrID, orMasterAmong: masters.map(\.name)) { name in
          try await MasterMembership.remove(name, from: machine)
        }
      }
    }
  }
}
