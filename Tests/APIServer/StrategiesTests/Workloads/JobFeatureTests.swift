import KubeObject
import Testing

@Suite struct JobFeatureTests {
  private let job = WriteFixture("Job", group: "batch")
  private let cronJob = WriteFixture("CronJob", group: "batch")
  private let pod = "spec: {restartPolicy: Never, containers: [{name: c, image: i}]}"

  private func stored(_ spec: String, status: String = "") -> String {
    """
    status: {\(status)},
    spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, \(pod)}, \(spec)}
    """
  }

  private func scheduled(in zone: String) -> String {
    "spec: {schedule: '@daily', timeZone: '\(zone)', jobTemplate: {spec: {template: {\(pod)}}}}"
  }

  @Test(arguments: [
    "UTC", "Europe/Berlin", "America/Argentina/Buenos_Aires", "Etc/GMT+5", "US/Pacific", "CET",
  ])
  func `zones and their aliases are accepted`(zone: String) throws {
    #expect(try cronJob.create(scheduled(in: zone)).causes == [])
  }

  @Test(arguments: [
    "", "Local", "local", "europe/berlin", "Europe", "Europe/Berlin ", "../UTC", "+02:00", "CEST",
  ])
  func `other time zones are refused`(zone: String) throws {
    #expect(try cronJob.create(scheduled(in: zone)).causes == ["spec.timeZone Invalid"])
  }

  @Test func `a stored unknown time zone does not block other changes`() throws {
    let stored = scheduled(in: "Mars/Olympus")

    #expect(try cronJob.update(stored, "spec: {suspend: true}").causes == [])
    #expect(try cronJob.update(stored, "spec: {timeZone: Mars/Tharsis}").causes == ["spec.timeZone Invalid"])
  }

  @Test(arguments: [
    ("suspend: true", "", true), ("suspend: false", "", false), ("suspend: true", "active: 1", false),
    ("suspend: true", "startTime: '2001-01-01T00:00:00Z'", false),
    (
      "suspend: true", "startTime: '2001-01-01T00:00:00Z', conditions: [{type: Suspended, status: 'True'}]",
      true
    ),
  ])
  func `resources and placement change only while a job has no pods`(
    spec: String, status: String, isMutable: Bool
  ) throws {
    for change in [
      "nodeSelector: {a: b}", "containers: [{name: c, image: i, resources: {limits: {cpu: 1}}}]",
    ] {
      let outcome = try job.update(stored(spec, status: status), "spec: {template: {spec: {\(change)}}}")

      #expect(outcome.causes == (isMutable ? [] : ["spec.template Invalid"]))
    }
  }

  @Test(arguments: ["containers: [{name: c, image: j}]", "affinity: {podAffinity: {}}"])
  func `the rest of a suspended job's pod is immutable`(change: String) throws {
    let outcome = try job.update(stored("suspend: true"), "spec: {template: {spec: {\(change)}}}")

    #expect(outcome.causes == ["spec.template.spec Invalid"])
  }

  @Test func `a job may not carry another job's label`() throws {
    let outcome = try job.create("spec: {template: {metadata: {labels: {controller-uid: other}}, \(pod)}}")

    #expect(outcome.causes == ["spec.template.metadata.labels[controller-uid] Invalid"])
  }

  @Test(arguments: [
    ("completedIndexes: '0,2-3', failedIndexes: '1'", []),
    ("completedIndexes: '0-2', failedIndexes: '1'", ["status.failedIndexes Invalid"]),
    ("completedIndexes: '4'", ["status.completedIndexes Invalid"]),
    ("completionTime: '2001-01-01T00:00:00Z'", ["status.completionTime Invalid"]),
    (
      "active: 1, conditions: [{type: Failed, status: 'True'}]",
      ["status.conditions Invalid", "status.active Invalid", "status.startTime Required"]
    ),
  ])
  func `a job's status is consistent`(status: String, expected: [String]) throws {
    let indexed = stored("completionMode: Indexed, completions: 4, backoffLimitPerIndex: 1")

    #expect(try job.update(indexed, "status: {\(status)}", subresource: "status").causes == expected)
  }
}
