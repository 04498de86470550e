//! Starts the page.

fn main() {
    leaseline_web::start();
}
