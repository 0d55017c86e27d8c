internal import BootstrapTokens
internal import Certificates
internal import Host
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import MachineState
internal import PKI

/// Takes the cluster through the steps of a rotation. All its state is in the `CARecord`, so another run, also on
/// another master, goes on where this one has stopped.
///
/// Machines cannot change at one instant, so a CA is replaced in three steps, any two adjacent ones of which work
/// together. From the old CA A to the new one B:
///
/// | Record | Trusted | Issues | Why a machine that is one step behind still fits |
/// |--------|---------|--------|--------------------------------------------------|
/// | before | A       | A      | |
/// | trust  | A, B    | A      | All certificates are still from A |
/// | issue  | A, B    | B      | It trusts B already, and its certificates from A are still trusted |
/// | finish | B       | B      | Its certificates are from B already |
///
/// Each turn of `run` waits until all masters have confirmed the record's generation, then until all nodes have
/// confirmed its bundle, and then writes the next record if the stored one is unchanged. For example, master 3 is down
/// when `trust` is written as generation 5. The others confirm 5, and the run times out and names master 3. Had it gone
/// on to `issue`, master 3 would have come back to peers whose certificates it rejects. Once it is back and has confirmed
/// 5, two operators may repeat the command at once: one of them writes 6, and the other's write fails and it reads 6.
///
/// `CARecord` checks the invariants of each step before it is written.
struct CARotation {
  /// Machines confirm what their files hold. The slowest of their processes reload those after 10 s.
  private static let reloadTime = Duration.seconds(15)
  private static let advice =
    "The rotation can rest at this step. Start what is down, or remove it from the cluster, and run this "
    + "command again."

  let sharing: CASharing
  let wait: ConfirmationWait

  private var machine: Machine { sharing.machine }

  /// Returns warnings.
  func run(_ requested: [ClusterCA]) async throws -> [String] {
    var podTimeout = RotationTimeout(timeout: wait.timeout)
    try await begin(requested)
    var confirmed = try await sharing.withStore(sharing.requireRecord)
    while let rotation = confirmed.record.rotation {
      wait.progress(Self.heading(of: rotation))
      try await wait.run(advice: Self.advice) {
        let late = try await sharing.withStore { store in
          confirmed = try await sharing.requireRecord(store)
          return try await sharing.laggards(behind: confirmed.record, store)
        }
        // Nodes are told only now, because they need the masters to accept and to issue their certificates.
        guard late.isEmpty, confirmed.record.rotation?.cas.contains(.kubernetes) == true else { return late }
        let laggards = try await lateNodes(PublishedBundle(of: confirmed.record.files))
        return podTimeout.awaited(of: laggards, at: Clocks.uptime)
      }
      try await Task.sleep(for: Self.reloadTime)
      // It waits for nobody, but tries again while the cluster does not respond.
      try await wait.run(advice: Self.advice) { [step = confirmed] in
        if case .finish(let pins) = step.record.rotation { try await withdraw(pins, step.record.files) }
        confirmed = try await sharing.withStore { store in
          try await store.write(step.record.advanced(), replacing: step.revision)
          return try await sharing.requireRecord(store)
        }
        return []
      }
    }
    return podTimeout.skipped.map {
      "the rotation has gone on without \($0). Pods that lack the new CA may lose the API: delete such a pod or "
        + "ConfigMap, so that it is made again."
    }
  }

  private static func heading(of rotation: CARecord.Rotation) -> String {
    switch rotation {
    case .trust: "Step 1 of 3, trust: all machines and pods add the new CAs"
    case .issue: "Step 2 of 3, issue: all machines get certificates from the new CAs"
    case .finish: "Step 3 of 3, finish: all machines and pods drop the old CAs"
    }
  }

  private func begin(_ requested: [ClusterCA]) async throws {
    try await sharing.withStore { store in
      while true {
        let (record, revision) = try await sharing.requireRecord(store)
        let cas = requested.filter { $0 != .frontProxy || record.files.contents[$0.keyFile] != nil }
        if let rotation = record.rotation {
          guard Set(rotation.cas) != Set(cas) else { return }
          throw CommandFailure("another rotation is under way. Complete it with `\(rotation.command)`.")
        }
        try await store.write(Self.beginning(record, cas, now: Timestamp.now().seconds), replacing: revision)
      }
    }
  }

  static func beginning(_ record: CARecord, _ cas: [ClusterCA], now: Int64) throws -> CARecord {
    var next: [ClusterCA: CertificateAuthority] = [:]
    for ca in cas {
      _ = try record.files.issuer(of: ca)
      // Two CAs of one bundle need different names, because verifiers look issuers up by name.
      let name = "\(ca.rawValue) CA \(Hex.encode(SecureRandom.bytes(4)))"
      next[ca] = try .make(commonName: name, now: now)
    }
    let cross = try next[.kubernetes].map { new in
      let template = CertificateTemplate(
        subject: new.certificate.subject, notBefore: new.certificate.notBefore,
        notAfter: new.certificate.notAfter, isCA: true)
      return try record.files.issuer(of: .kubernetes).issue(template, for: new.key.publicKey)
    }
    return try record.beginningRotation(to: next, crossCertificate: cross)
  }

  private func lateNodes(_ bundle: PublishedBundle) async throws -> PublishedBundle.Laggards {
    try await update(ClusterInfo.namespace, ClusterInfo.name) { try bundle.updating($0, isRotating: true) }
    return try await machine.withAPI { client in
      let nodes = try await client.raw("GET", RequestText.path(.nodes, namespace: ""))
      let rootCAs = try await client.raw(
        "GET", RequestText.path(.configMaps, namespace: ""),
        query: ListOptions(fieldSelector: "metadata.name=kube-root-ca.crt").query)
      return try bundle.laggards(
        nodes: nodes.json().array(at: "items").filter { !$0.isSimulatedNode },
        rootCAs: rootCAs.json().array(at: "items"))
    }
  }

  /// API servers only ever add to the CAs that aggregated servers trust, so the old ones are removed here.
  private func withdraw(_ pins: [ClusterCA: String], _ files: CAFiles) async throws {
    guard pins[.kubernetes] != nil else { return }
    try await update("kube-system", "extension-apiserver-authentication") { present in
      var configMap = present
      for key in ["client-ca-file", "requestheader-client-ca-file"] {
        guard let all = try? Certificate.all(pem: present.string(at: "data", key).utf8) else { continue }
        let kept = all.filter { !pins.values.contains(ClusterInfo.pin(of: $0)) }
        configMap.set("data", key, to: .string(String(decoding: kept.pem, as: UTF8.self)))
      }
      return configMap
    }
    let bundle = try PublishedBundle(of: files)
    try await update(ClusterInfo.namespace, ClusterInfo.name) { try bundle.updating($0, isRotating: false) }
  }

  /// Changes or creates a ConfigMap that others write too.
  private func update(_ namespace: String, _ name: String, _ change: (JSONValue) throws -> JSONValue)
    async throws
  {
    try await machine.withAPI { client in
      let collection = RequestText.path(.configMaps, namespace: namespace)
      for attempt in 1...10 {
        let query = ListOptions(fieldSelector: "metadata.name=" + name).query
        let present = try await client.raw("GET", collection, query: query).json().array(at: "items").first
        let wanted = try change(present ?? ["metadata": ["name": .string(name)]])
        guard wanted != present else { return }
        do throws(APIStatus) {
          let (method, path) = present == nil ? ("POST", collection) : ("PUT", collection + "/" + name)
          _ = try await client.raw(method, path, body: wanted.encoded())
          return
        } catch {
          guard error.code == 409, attempt < 10 else { throw error }
        }
      }
    }
  }
}
