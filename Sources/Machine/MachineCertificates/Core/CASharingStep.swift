internal import PKI

/// What a master does next, so that its CAs' files and the store's record agree.
enum CASharingStep: Equatable {
  case publish(CARecord)
  case apply(CARecord)
  /// The master has this generation.
  case confirm(Int64)
  /// The store has no record, and another master has the key of the store's CA.
  case wait

  /// `applied` is the generation that the master has last applied, or 0. `inherited` is that with which it got its
  /// keys from a backup or a join, or 0.
  init(stored: CARecord?, local: CAFiles, applied: Int64, inherited: Int64) {
    let known = applied == 0 ? inherited : applied
    guard var record = stored else {
      self = local.isComplete ? .publish(CARecord(generation: known + 1, files: local)) : .wait
      return
    }
    if applied == 0, let next = Self.step(after: record, reachedBy: local) {
      self = .publish(next)
    } else if Self.isOutdated(record, local: local, applied: applied, inherited: inherited), local.isComplete
    {
      var files = local
      if let both = local.revocations(adding: record.files) { files.contents[CAFiles.revocations] = both }
      self = .publish(CARecord(generation: max(known, record.generation) + 1, files: files))
    } else if let revocations = record.files.revocations(adding: local) {
      record.files.contents[CAFiles.revocations] = revocations
      record.generation += 1
      self = .publish(record)
    } else if record.generation != applied || local.revocations(adding: record.files) != nil
      || CAFiles.paths.contains(where: { local.contents[$0] == nil && record.files.contents[$0] != nil })
    {
      self = .apply(record)
    } else {
      self = .confirm(applied)
    }
  }

  /// An arbiter only follows. A copy that is older than its keys was made for an earlier arbiter.
  init(arbitersCopy stored: CARecord?, local: CAFiles, applied: Int64, inherited: Int64) {
    guard let record = stored, record.generation >= max(applied, inherited) else {
      self = .wait
      return
    }
    let isComplete = record.files.contents.keys.allSatisfy {
      !CAFiles.paths.contains($0) || local.contents[$0] != nil
    }
    self = record.generation == applied && isComplete ? .confirm(applied) : .apply(record)
  }

  /// A backup may combine a snapshot from one step of a rotation with keys from a later one. The nodes may then trust
  /// only the new CAs, so the record must catch up. Returns nil unless `local` is past the record's step.
  private static func step(after record: CARecord, reachedBy local: CAFiles) -> CARecord? {
    guard let cas = record.rotation?.cas, let next = try? record.advanced(), next.files != record.files else {
      return nil
    }
    let isReached = cas.allSatisfy { ca in
      local.contents[ca.keyFile] == next.files.contents[ca.keyFile]
        && local.bundle(of: ca).allSatisfy(next.files.bundle(of: ca).has)
    }
    return isReached ? next : nil
  }

  /// A snapshot from before a rotation must not bring back CAs that the nodes no longer trust. A master that was
  /// rebuilt from a backup has applied no record, and insists only on an issuer that an earlier record lacks.
  private static func isOutdated(_ record: CARecord, local: CAFiles, applied: Int64, inherited: Int64) -> Bool
  {
    guard applied == 0 else { return record.generation < applied }
    return [ClusterCA.store, .kubernetes].contains { ca in
      guard let own = try? local.issuer(of: ca).certificate else { return false }
      let trusted = record.files.bundle(of: ca)
      guard inherited == 0 else { return record.generation < inherited && !trusted.has(own) }
      // Keys from a release before 0.6.0 have no generation, which leaves only the dates. Releases backdate a CA's
      // start by different times, but all end it ten years after it was made.
      return trusted.allSatisfy { $0.notAfter < own.notAfter }
    }
  }
}
