// Keeps the program running on glibc 2.34, as in RHEL 9.
//
// Swift's runtime and swift-numerics refer to these two functions, which glibc 2.35 gave a new symbol version. The
// same code has had a second name since 2.27. The header declares that only for some compilers.

double hypotf64(double x, double y);
float hypotf32(float x, float y);

double hypot(double x, double y) { return hypotf64(x, y); }
float hypotf(float x, float y) { return hypotf32(x, y); }
