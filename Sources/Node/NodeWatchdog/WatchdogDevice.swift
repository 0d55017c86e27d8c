internal import Glibc
internal import Host
internal import RawPackets
internal import SelfFencing

/// An armed watchdog of Linux. It stays armed if the process dies.
package struct WatchdogDevice: Sendable {
  /// Exists while the device is armed. Opening and closing it feeds it, so after a crash no other process may do that.
  package static let marker = "/run/tern-watchdog.armed"

  // WDIOC_GETSUPPORT, WDIOC_SETTIMEOUT, WDIOC_GETTIMEOUT and WDIOF_MAGICCLOSE of linux/watchdog.h.
  private static let getSupport: UInt = 0x8028_5700
  private static let setTimeout: UInt = 0xc004_5706
  private static let getTimeout: UInt = 0x8004_5707
  private static let magicClose: Int32 = 0x100

  let descriptor: Int32
  /// In seconds, as the driver reports it.
  let timeout: Int

  /// Throws if the device must not be opened. It does not touch the device.
  static func check(_ path: String) throws(CommandFailure) {
    guard access(marker, F_OK) != 0 else {
      throw CommandFailure(
        "another `tern watchdog` has armed the watchdog. If that process has died, the machine must reboot",
        status: .busy)
    }
    let file = "/sys/class/watchdog/\(path.dropFirst("/dev/".count))/nowayout"
    guard path.hasPrefix("/dev/"), let text = try? SmallFile.readText(file) else {
      throw CommandFailure(
        "\(path) is no watchdog of /sys/class/watchdog. Load a driver, such as softdog, or set --device",
        status: .configuration)
    }
    guard text.hasPrefix("0") else {
      throw CommandFailure(
        "\(path) cannot be disarmed. Load its driver with nowayout=0, or set --device", status: .configuration
      )
    }
  }

  static func arm(_ path: String, timeout: Int) throws -> WatchdogDevice {
    try check(path)
    let mark = open(marker, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o644)
    guard mark >= 0 else { throw SystemFailure("create \(marker)") }
    close(mark)
    let descriptor = open(path, O_WRONLY | O_CLOEXEC)
    guard descriptor >= 0 else {
      let failure = SystemFailure("open \(path), which only one program can use")
      unlink(marker)
      throw failure
    }
    // A driver may round the timeout, or have a fixed one.
    _ = control(descriptor, setTimeout, Int32(timeout))
    let device = WatchdogDevice(descriptor: descriptor, timeout: Int(control(descriptor, getTimeout)))
    // Without the magic close, the death of the process would disarm it.
    guard control(descriptor, getSupport) & magicClose != 0, FencingPromise.timeouts.contains(device.timeout)
    else {
      device.disarm()
      throw CommandFailure(
        "\(path) lacks the magic close, or a timeout of 5 to 600 seconds. Set --device to another",
        status: .configuration)
    }
    return device
  }

  func feed() { _ = write(descriptor, "1", 1) }

  /// Also closes it.
  func disarm() {
    _ = write(descriptor, "V", 1)
    close(descriptor)
    unlink(Self.marker)
  }

  /// Returns the first word of the result, or 0 on a failure.
  private static func control(_ descriptor: Int32, _ request: UInt, _ value: Int32 = 0) -> Int32 {
    // The size of a `struct watchdog_info`.
    let words = UnsafeMutablePointer<Int32>.allocate(capacity: 10)
    defer { words.deallocate() }
    words.initialize(repeating: value, count: 10)
    return ioctl(descriptor, request, UnsafeMutableRawPointer(words)) == 0 ? words.pointee : 0
  }
}
