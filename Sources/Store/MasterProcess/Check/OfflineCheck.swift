import CCrash
import Glibc
import Host
import Member
import Primitives
import Raft
package import StoreConfiguration

/// `tern check data`: verifies the files of stopped members, and prints the results.
package enum OfflineCheck {
  /// Verifies the named member, or every member that has a data directory.
  package static func verify(cluster: ClusterSelection, member name: String?) throws {
    let configuration = try cluster.load()
    let members = try name.map { [try cluster.member(named: $0, in: configuration)] } ?? configuration.members
    let directories = members.map { cluster.dataDirectory(of: $0, in: configuration) }
      .filter { access($0, F_OK) == 0 || errno != ENOENT }
    guard !directories.isEmpty else {
      throw CommandFailure("no member data found in \(cluster.dataDirectory(of: configuration))")
    }
    var worst: ExitStatus?
    for directory in directories {
      guard access(directory, R_OK | X_OK) == 0 else {
        StandardError.print("cannot read \(directory): \(errnoText(errno))")
        worst = worst ?? .unreadable
        continue
      }
      let lock = try DirectoryLock(directory)
      defer { withExtendedLifetime(lock) {} }
      if let status = check(directory, isLockedByParent: false), worst != .failure { worst = status }
    }
    if let worst { throw CommandFailure(status: worst) }
  }

  /// Verifies a data directory that the parent process has locked.
  package static func verify(lockedDirectory directory: String) throws {
    if let status = check(directory, isLockedByParent: true) { throw CommandFailure(status: status) }
  }

  /// Verifies a directory that no member uses, in a child process. Returns nil if it is intact.
  package static func problemInChildProcess(ofDirectory directory: String) throws -> String? {
    let outcome = try CheckProcess().run(["--held-directory", directory])
    if outcome.termination.isClean { return nil }
    return (outcome.termination == .code(1) ? "" : "the integrity check \(outcome.termination) ")
      + outcome.output
  }

  /// Verifies a snapshot, and prints its index and term for `SnapshotVerifier`.
  package static func verify(snapshot path: String) throws {
    do {
      let position = try DataCheck.inspect(snapshot: path)
      StandardOutput.print("\(position.index) \(position.term)")
    } catch {
      throw CommandFailure("\(error)")
    }
  }

  /// Has the kernel kill this process when `parent` exits. Fails if it has exited already.
  package static func exitWithParent(_ parent: Int32) throws {
    if tern_belong_to(parent) != 0 { throw CommandFailure(status: .unreadable) }
  }

  /// Returns nil if the data is intact.
  private static func check(_ directory: String, isLockedByParent: Bool) -> ExitStatus? {
    do {
      let checked = try DataCheck.run(directory: directory, isHeld: isLockedByParent)
      StandardOutput.print(
        "\(directory): intact; \(checked.records) records at revision \(checked.revision), "
          + "\(checked.entries) log entries")
      return nil
    } catch {
      StandardError.print("\(directory): \(error)")
      return Quarantine.isCorruption(error) ? .failure : .unreadable
    }
  }
}
