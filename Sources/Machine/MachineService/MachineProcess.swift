internal import Glibc
internal import Host
internal import Logging
internal import MachineBackup
internal import MachineCertificates
internal import MachineMembership
package import MachineState
internal import MachineUpgrade
internal import Primitives
internal import Programs

/// `tern machine`: the supervisor of a machine's roles, and the loops that keep the machine current.
package enum MachineProcess {
  /// Returns after SIGTERM or SIGINT. `version` is what `tern --version` prints.
  package static func run(_ machine: Machine, version: String) async throws {
    guard geteuid() == 0 else {
      throw CommandFailure("`tern machine` needs root. Run `sudo systemctl start tern`.", status: .usage)
    }
    if getenv("TERN_PING_EXCHANGE") != nil {
      machine.logger.warning(
        "TERN_PING_EXCHANGE has no effect, because each role sends its own pings. Unset it.")
    }
    let signals = Signals.pipe(MachineSupervisor.signalNumbers)
    Signals.ignoreBrokenPipes()
    let lock = try DirectoryLock(machine.layout.runDirectory)
    defer { withExtendedLifetime(lock) {} }
    let user = machine.hasMember ? try ServiceUser.find() : nil
    OwnerFiles.forgetRejections(of: Role.allCases, layout: machine.layout)
    DerivedFiles(machine: machine, user: user).restoreCopies()
    let plan = MachinePlan(machine, settings: try user.map { try prepareMaster(machine, as: $0) })
    try await Exclusion.checkStart(of: machine)
    // On a full disk, a later start does it.
    try? machine.recordHardware()
    let inbox = MachineSupervisor.Inbox()
    let archiver = try ArchiverProcess(runDirectory: machine.layout.runDirectory, logger: machine.logger)
    let upkeep = Task { await keepCurrent(machine, plan, user, inbox, archiver, version: version) }
    defer { upkeep.cancel() }
    let ending = try await BlockingThread.run {
      var supervisor = MachineSupervisor(
        plan, user: user, signals: signals, inbox: inbox, logger: machine.logger)
      defer { archiver.stop() }
      return supervisor.run()
    }
    if let cluster = Exclusion.read(machine.layout) {
      await Exclusion.deleteOwnNode(of: machine, through: cluster.masters)
    }
    guard ending == .replace else { return }
    try executeInstalledProgram()
  }

  private static func keepCurrent(
    _ machine: Machine, _ plan: MachinePlan, _ user: ServiceUser?, _ inbox: MachineSupervisor.Inbox,
    _ archiver: ArchiverProcess, version: String
  ) async {
    await withDiscardingTaskGroup { group in
      if machine.isArbiter {
        group.addTask { await ArbiterUpkeep(machine: machine).run() }
      } else {
        group.addTask { await PortReservation.run(machine) }
      }
      group.addTask { await ClusterInfoWatch(machine: machine).run() }
      group.addTask { await UpgradeAgent.run(machine, version: version) { inbox.send(.replace) } }
      group.addTask { await DerivedFiles(machine: machine, user: user).keep(inbox) }
      // The new start stops at the check.
      group.addTask { await Exclusion.watch(machine) { inbox.send(.replace) } }
      guard let user else { return }
      group.addTask { await CertificateRenewal.run(machine) }
      if machine.isMaster {
        group.addTask {
          await RetryLoop.run("follow the schedule of backups", logger: machine.logger) {
            try await BackupSchedule(on: machine, as: user).supervise(archiver)
          }
        }
        group.addTask { await AddonUpkeep.publish(machine) }
        group.addTask { await AddonUpkeep.apply(machine) }
        group.addTask { await FormerLeaseCleanup.run(machine, version: version) }
      }
      await MasterUpkeep(machine: machine, user: user, inbox: inbox).run(from: plan)
    }
  }

  /// The servers start also if this fails, as on a full disk, because their old files may still do.
  private static func prepareMaster(_ machine: Machine, as user: ServiceUser) throws -> ClusterSettings {
    let stored = try user.accessingFiles { try ClusterSettings.load(machine.layout) }
    // The machine knows its own address best. `MasterUpkeep` tells the cluster.
    let settings = stored.correcting(machine.asMaster)
    makeLogDirectory(machine, for: user)
    do {
      try MasterFiles.write(settings, for: machine, as: user) { previous in previous ?? false }
    } catch {
      machine.logger.error("cannot bring this master's files up to date: \(error)")
    }
    do {
      // They may have expired while the machine was off.
      DerivedFiles(machine: machine, user: user).setCorruptKubeconfigsAside()
      for warning in try MachineCertificates.follow(settings, after: stored, on: machine, as: user) {
        machine.logger.warning("\(warning)")
      }
    } catch {
      machine.logger.error("cannot renew this master's certificates: \(error)")
    }
    return settings
  }

  /// systemd's `LogsDirectory` would give it to root. One that exists is the owner's business.
  private static func makeLogDirectory(_ machine: Machine, for user: ServiceUser) {
    let path = machine.layout.logDirectory
    guard mkdir(path, 0o700) != 0 || lchown(path, user.user, user.group) != 0, case let code = errno,
      code != EEXIST
    else { return }
    machine.logger.warning("cannot create \(path) for the user \(ServiceUser.name): \(errnoText(code))")
  }

  /// By the name under which it was started, since an upgrade may have pointed a link elsewhere.
  private static func executeInstalledProgram() throws(CommandFailure) {
    let name = CommandLine.arguments[0]
    // A thread of the executor may block signals, and the new program would inherit that.
    var none = sigset_t()
    sigemptyset(&none)
    pthread_sigmask(SIG_SETMASK, &none, nil)
    // SwiftNIO's sockets would stay open, and nothing would ever close them.
    for descriptor in ((try? Directories.names(in: "/proc/self/fd")) ?? []).compactMap({ Int32($0) })
    where descriptor > STDERR_FILENO {
      _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
    }
    execv(Program(name).path ?? name, CommandLine.unsafeArgv)
    throw CommandFailure("cannot run the installed \(name): \(errnoText(errno))")
  }
}

extension MachinePlan {
  init(_ machine: Machine, settings: ClusterSettings?) {
    self.init(layout: machine.layout, configuration: machine.configuration, settings: settings)
    sharedFlags = settings?.flags(on: machine.configuration.name) ?? SharedFlags()
    for role in roles {
      certificateArguments[role] = MachineCertificates.arguments(
        of: role, machine: machine, settings: settings)
    }
  }
}
