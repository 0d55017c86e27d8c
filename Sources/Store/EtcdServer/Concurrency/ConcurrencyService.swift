enum ConcurrencyService {
  static let routes: [Route] = []
}
