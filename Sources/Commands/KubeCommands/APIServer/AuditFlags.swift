import APIServer
import ArgumentParser
import Audit
import CommandSupport
import ComponentSupport

extension AuditBackend.Mode: ExpressibleByArgument {}
extension AuditLog.Format: ExpressibleByArgument {}

/// The flags of `tern apiserver` for the audit log.
struct AuditFlags: ParsableArguments {
  @Option(
    help: ArgumentHelp("Audit policy (audit.k8s.io/v1): which requests are recorded.", valueName: "file"),
    completion: .file())
  var auditPolicyFile: String?

  @Option(
    help: ArgumentHelp("File of the audit log; - is standard output.", valueName: "file"), completion: .file()
  )
  var auditLogPath: String?

  @Option(help: ArgumentHelp("Format of the audit log.", valueName: "format"))
  var auditLogFormat = AuditLog.Format.json

  @Option(help: ArgumentHelp("Size at which the audit log is rotated; 0 for never.", valueName: "megabytes"))
  var auditLogMaxsize = 100

  @Option(help: ArgumentHelp("Rotated audit logs to keep; 0 for all.", valueName: "count"))
  var auditLogMaxbackup = 100

  @Option(help: ArgumentHelp("Age at which rotated audit logs are deleted; 0 for never.", valueName: "days"))
  var auditLogMaxage = 366

  @Option(
    defaultAsFlag: true, parsing: .next,
    help: ArgumentHelp("Compress rotated audit logs with gzip. Off by default.", valueName: "true|false"))
  var auditLogCompress: BooleanArgument?

  @Option(
    help: ArgumentHelp("Kubeconfig of a webhook that receives the audit events.", valueName: "file"),
    completion: .file())
  var auditWebhookConfigFile: String?

  @Option(help: ArgumentHelp("Time before a failed post is first retried.", valueName: "duration"))
  var auditWebhookInitialBackoff: DurationArgument = 10

  @Option(help: ArgumentHelp("API version of the events.", valueName: "version"))
  var auditLogVersion = "audit.k8s.io/v1"

  @Option(help: ArgumentHelp("Whether requests wait for the log.", valueName: "mode"))
  var auditLogMode = AuditBackend.Mode.blocking

  @Option(help: ArgumentHelp("Events that may wait; more are lost.", valueName: "count"))
  var auditLogBatchBufferSize = 10_000

  @Option(help: ArgumentHelp("Most events in a batch.", valueName: "count"))
  var auditLogBatchMaxSize = 400

  @Option(help: ArgumentHelp("Time for a batch to fill, in batch mode.", valueName: "duration"))
  var auditLogBatchMaxWait: DurationArgument = 0

  @Option(
    defaultAsFlag: true, parsing: .next,
    help: ArgumentHelp("Limit the rate of batches, in batch mode. Off by default.", valueName: "true|false"))
  var auditLogBatchThrottleEnable: BooleanArgument?

  @Option(help: ArgumentHelp("Batches a second on average.", valueName: "rate"))
  var auditLogBatchThrottleQps = 10.0

  @Option(help: ArgumentHelp("Batches at once after a pause.", valueName: "count"))
  var auditLogBatchThrottleBurst = 15

  @Option(
    defaultAsFlag: true, parsing: .next,
    help: ArgumentHelp("Limit the size of events and batches. Off by default.", valueName: "true|false"))
  var auditLogTruncateEnabled: BooleanArgument?

  @Option(help: ArgumentHelp("A larger event loses its objects, or is lost.", valueName: "bytes"))
  var auditLogTruncateMaxEventSize = 100 << 10

  @Option(help: ArgumentHelp("A larger batch is split.", valueName: "bytes"))
  var auditLogTruncateMaxBatchSize = 10 << 20

  @Option(help: ArgumentHelp("API version of the events.", valueName: "version"))
  var auditWebhookVersion = "audit.k8s.io/v1"

  @Option(help: ArgumentHelp("Whether requests wait for the webhook.", valueName: "mode"))
  var auditWebhookMode = AuditBackend.Mode.batch

  @Option(help: ArgumentHelp("Events that may wait; more are lost.", valueName: "count"))
  var auditWebhookBatchBufferSize = 10_000

  @Option(help: ArgumentHelp("Most events in a batch.", valueName: "count"))
  var auditWebhookBatchMaxSize = 400

  @Option(help: ArgumentHelp("Time for a batch to fill, in batch mode.", valueName: "duration"))
  var auditWebhookBatchMaxWait: DurationArgument = 30

  @Option(
    defaultAsFlag: true, parsing: .next,
    help: ArgumentHelp("Limit the rate of batches, in batch mode. On by default.", valueName: "true|false"))
  var auditWebhookBatchThrottleEnable: BooleanArgument?

  @Option(help: ArgumentHelp("Batches a second on average.", valueName: "rate"))
  var auditWebhookBatchThrottleQps = 10.0

  @Option(help: ArgumentHelp("Batches at once after a pause.", valueName: "count"))
  var auditWebhookBatchThrottleBurst = 15

  @Option(
    defaultAsFlag: true, parsing: .next,
    help: ArgumentHelp("Limit the size of events and batches. Off by default.", valueName: "true|false"))
  var auditWebhookTruncateEnabled: BooleanArgument?

  @Option(help: ArgumentHelp("A larger event loses its objects, or is lost.", valueName: "bytes"))
  var auditWebhookTruncateMaxEventSize = 100 << 10

  @Option(help: ArgumentHelp("A larger batch is split.", valueName: "bytes"))
  var auditWebhookTruncateMaxBatchSize = 10 << 20

  func apply(to options: inout APIServerOptions) throws {
    guard (auditPolicyFile != nil) == (auditLogPath != nil || auditWebhookConfigFile != nil) else {
      throw ValidationError(
        "auditing needs both --audit-policy-file and a backend: --audit-log-path or --audit-webhook-config-file"
      )
    }
    options.audit.policyFile = auditPolicyFile
    if let auditLogPath {
      try auditLogCompress?.validate("--audit-log-compress")
      guard [auditLogMaxsize, auditLogMaxbackup, auditLogMaxage].allSatisfy((0...Int(Int32.max)).contains)
      else {
        throw ValidationError("--audit-log-maxsize, -maxbackup and -maxage must be from 0 to \(Int32.max)")
      }
      var file = AuditLog.Options(path: auditLogPath)
      file.format = auditLogFormat
      file.maxBytes = auditLogMaxsize << 20
      file.maxBackups = auditLogMaxbackup
      file.maxAgeDays = auditLogMaxage
      file.compresses = auditLogCompress?.isTrue ?? false
      let backend = try Self.backend(
        "--audit-log", auditLogMode, version: auditLogVersion,
        batch: (auditLogBatchBufferSize, auditLogBatchMaxSize, auditLogBatchMaxWait.duration),
        throttle: (
          auditLogBatchThrottleEnable ?? false, auditLogBatchThrottleQps, auditLogBatchThrottleBurst
        ),
        truncate: (
          auditLogTruncateEnabled ?? false, auditLogTruncateMaxEventSize, auditLogTruncateMaxBatchSize
        ))
      options.audit.log = (file, backend)
    }
    if let auditWebhookConfigFile {
      let backend = try Self.backend(
        "--audit-webhook", auditWebhookMode, version: auditWebhookVersion,
        batch: (auditWebhookBatchBufferSize, auditWebhookBatchMaxSize, auditWebhookBatchMaxWait.duration),
        throttle: (
          auditWebhookBatchThrottleEnable ?? true, auditWebhookBatchThrottleQps,
          auditWebhookBatchThrottleBurst
        ),
        truncate: (
          auditWebhookTruncateEnabled ?? false, auditWebhookTruncateMaxEventSize,
          auditWebhookTruncateMaxBatchSize
        ))
      options.audit.webhook = (auditWebhookConfigFile, auditWebhookInitialBackoff.duration, backend)
    }
  }

  private static func backend(
    _ flag: String, _ mode: AuditBackend.Mode, version: String,
    batch: (buffer: Int, size: Int, wait: Duration),
    throttle: (isOn: BooleanArgument, rate: Double, burst: Int),
    truncate: (isOn: BooleanArgument, event: Int, batch: Int)
  ) throws -> AuditBackend.Options {
    try throttle.isOn.validate("\(flag)-batch-throttle-enable")
    try truncate.isOn.validate("\(flag)-truncate-enabled")
    let rules: [(Bool, String)] = [
      (version == "audit.k8s.io/v1", "version must be audit.k8s.io/v1"),
      (batch.buffer > 0, "batch-buffer-size must be positive"),
      (batch.size > 0, "batch-max-size must be positive"),
      (!throttle.isOn.isTrue || throttle.rate >= 0.001, "batch-throttle-qps must be at least 0.001"),
      (!throttle.isOn.isTrue || throttle.burst > 0, "batch-throttle-burst must be positive"),
      (truncate.event > 0, "truncate-max-event-size must be positive"),
      (truncate.batch >= truncate.event, "truncate-max-batch-size must not be less than the event size"),
    ]
    if let broken = rules.first(where: { !$0.0 }) { throw ValidationError("\(flag)-\(broken.1)") }
    var options = AuditBackend.Options(mode: mode)
    (options.bufferSize, options.maxBatchSize, options.maxBatchWait) = batch
    if throttle.isOn.isTrue { options.throttle = (throttle.rate, throttle.burst) }
    if truncate.isOn.isTrue { options.truncation = (truncate.event, truncate.batch) }
    return options
  }
}
