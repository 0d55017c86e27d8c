internal import Admission
internal import Glibc
internal import KubeObject
internal import PKI
internal import Registry

/// The machine's time and chance, as the registry is given them.
enum SystemClock {
  static func now() -> Timestamp {
    var time = timespec()
    clock_gettime(CLOCK_REALTIME, &time)
    return Timestamp(seconds: Int64(time.tv_sec), nanoseconds: time.tv_nsec)
  }
}

extension RegistryEnvironment {
  static func system(_ admission: any AdmissionSteps) -> RegistryEnvironment {
    RegistryEnvironment(
      now: SystemClock.now, makeUID: SecureRandom.uuid, random: BufferedRandom.number,
      admission: admission)
  }
}
